/**
 * The server side of the SASL mechanisms PLAIN (RFC 4616), SCRAM (RFC 5802), OAUTHBEARER (RFC 7628) and AWS_MSK_IAM.
 * The client sends the first token, and the server responds to each.
 */
import type { SaslMechanism, SaslUsers } from './sasl-users.ts';
import { isProof, serverSignature, type ScramMechanism } from '../../protocol/scram-proof.ts';
import { MSK_VERSION, readMskMessage, readMskToken } from './msk-login.ts';
import { readUnsignedToken, type TokenOwner } from './unsigned-token.ts';
import { WrongCredentials } from './wrong-credentials.ts';

export interface SaslResponse extends Pick<TokenOwner, 'accessKey'> {
  readonly token: Uint8Array;
  /** The client has authenticated as this user. Null: more tokens follow. */
  readonly user: string | null;
  /** Unix ms. The client must authenticate again by then. */
  readonly expiresAt?: number;
  /** Why the token is refused. The exchange fails once the client acknowledges this response. */
  readonly refusal?: string;
  /** Older versions of librdkafka send their own part of the nonce twice. */
  readonly repeatsNonce?: boolean;
}

export interface SaslExchange {
  /** Responds to the next token. Throws `WrongCredentials`. */
  (token: string): SaslResponse;
  /** If present, it must be awaited for each token before the token is handled. It never rejects. */
  readonly prepare?: (token: string) => Promise<void>;
}

const MAX_SHOWN = 40;
/** Identity providers stay far below this, since their tokens must fit into a header of HTTP. */
const MAX_TOKEN_LENGTH = 65_536;

/** `serverNonce`: any string that no other exchange has used. */
export function beginExchange(
  users: SaslUsers,
  mechanism: SaslMechanism,
  serverNonce = users.randomBytes().toString('base64'),
): SaslExchange {
  if (mechanism === 'OAUTHBEARER') return bearer(users);
  if (mechanism === 'AWS_MSK_IAM') return mskIam(users);
  return mechanism === 'PLAIN' ? plain(users) : scram(users, mechanism, serverNonce);
}

function plain(users: SaslUsers): SaslExchange {
  return (token) => {
    const [actingFor = '', user, password, ...rest] = token.split('\0');
    if (user === undefined || password === undefined || rest.length > 0) {
      throw new WrongCredentials('it does not send what PLAIN requires');
    }
    const isRight = users.isPassword(user, password);
    if (isRight === null) throw unknownUser(user);
    checkActing(user, actingFor);
    if (!isRight) throw wrongPassword(user);
    return { token: new Uint8Array(0), user };
  };
}

const CLIENT_FIRST = /^n,(?:a=([^,]*))?,((?:m=[^,]*,)?n=([^,]+),r=([\x21-\x2b\x2d-\x7e]+)(?:,.*)?)$/s;
const CLIENT_FINAL = /^(c=[^,]*,r=([^,]+)(?:,.*)?),p=([A-Za-z0-9+/=]+)$/s;

function scram(users: SaslUsers, mechanism: ScramMechanism, serverNonce: string): SaslExchange {
  let finish: SaslExchange | null = null;
  return (token) => {
    if (finish !== null) return finish(token);
    const [, actingFor = '', clientFirst = '', name = '', clientNonce = ''] = CLIENT_FIRST.exec(token) ?? [];
    if (name === '') throw new WrongCredentials(`it does not send what ${mechanism} requires`);
    const user = unescaped(name);
    const keys = users.scramKeys(user, mechanism);
    if (keys === null) throw unknownUser(user);
    checkActing(user, unescaped(actingFor));
    const nonce = clientNonce + serverNonce;
    const serverFirst = `r=${nonce},s=${Buffer.from(keys.salt).toString('base64')},i=${keys.iterations}`;
    finish = (last) => {
      const [, clientFinal = '', repeated = '', proof = ''] = CLIENT_FINAL.exec(last) ?? [];
      const signed = `${clientFirst},${serverFirst},${clientFinal}`;
      const given = Buffer.from(proof, 'base64');
      if (!repeated.endsWith(nonce) || !isProof(given, signed, keys)) throw wrongPassword(user);
      return { token: Buffer.from(`v=${serverSignature(signed, keys)}`), user, repeatsNonce: repeated !== nonce };
    };
    return { token: Buffer.from(serverFirst), user: null };
  };
}

const BEARER_HEADER = /^n,(?:a=((?:[^=,]|=2C|=3D)+))?,$/;
const BEARER_PAIR = /^[A-Za-z]+=[ -~\t\r\n]+$/;
const BEARER_TOKEN = /^auth=bearer +([\w~+/.-]+=*)$/i;
const SEPARATOR = '\x01';
/** Clients parse this string. */
export const INVALID_TOKEN = '{"status":"invalid_token"}';

/** An invalid token gets an error challenge. The exchange fails once the client has acknowledged it. */
function bearer(users: SaslUsers): SaslExchange {
  const { checkSigned, mechanisms } = users;
  // A JSON Web Token has dots, and a URL in base64 has none.
  const isOfMsk = (token: string): boolean =>
    mechanisms.includes('AWS_MSK_IAM') && (checkSigned === null || !token.includes('.'));
  let problem: string | null = null;
  let signedOwner = (): TokenOwner | string => 'it has not been checked';
  const ownerOf = (token: string): TokenOwner | string => {
    if (isOfMsk(token)) return readMskToken(token, users);
    if (checkSigned !== null) return signedOwner();
    const owner = readUnsignedToken(token, users.unixMs());
    if (typeof owner === 'string' || !users.hasPassword(owner.user)) return owner;
    return `it has no signature, but user ${shown(owner.user)} has a password`;
  };
  const exchange = (message: string): SaslResponse => {
    if (problem !== null && message === SEPARATOR) throw new WrongCredentials(problem, INVALID_TOKEN);
    const { actingFor, token } = readBearerMessage(message);
    const owner = ownerOf(token);
    if (typeof owner === 'string') {
      problem = `wrong token: ${owner}`;
      return { token: Buffer.from(INVALID_TOKEN), user: null, refusal: problem };
    }
    checkActing(owner.user, actingFor);
    return { token: new Uint8Array(0), ...owner };
  };
  if (checkSigned === null) return exchange;
  const prepare = async (message: string): Promise<void> => {
    try {
      const { token } = readBearerMessage(message);
      const owner = isOfMsk(token) ? 'it is of Amazon MSK' : await checkSigned(token);
      signedOwner = () => owner;
    } catch (error) {
      signedOwner = () => {
        throw error;
      };
    }
  };
  return Object.assign(exchange, { prepare });
}

function mskIam(users: SaslUsers): SaslExchange {
  return (message) => {
    checkLength(message);
    const owner = readMskMessage(message, users);
    if (typeof owner === 'string') throw new WrongCredentials(`wrong login: ${owner}`, `wrong login: ${owner}`);
    const response = { version: MSK_VERSION, 'request-id': users.randomBytes().toString('hex') };
    return { token: Buffer.from(JSON.stringify(response)), ...owner };
  };
}

function checkLength(message: string): void {
  const problem = `its token has more than ${MAX_TOKEN_LENGTH} characters`;
  if (message.length > MAX_TOKEN_LENGTH) throw new WrongCredentials(problem, problem);
}

/** The pairs beside `auth` are extensions. Like Kafka without a validator, brokers accept all of them. */
function readBearerMessage(message: string): { readonly actingFor: string; readonly token: string } {
  checkLength(message);
  const [start = '', ...pairs] = message.slice(0, -2).split(SEPARATOR);
  const header = BEARER_HEADER.exec(start);
  const token = BEARER_TOKEN.exec(pairs.findLast((pair) => pair.startsWith('auth=')) ?? '')?.[1];
  const isWellFormed = message.endsWith(SEPARATOR + SEPARATOR) && pairs.every((pair) => BEARER_PAIR.test(pair));
  if (isWellFormed && header !== null && token !== undefined) return { actingFor: header[1] ?? '', token };
  throw new WrongCredentials('it does not send what OAUTHBEARER requires', 'this is not a message of OAUTHBEARER');
}

function unescaped(name: string): string {
  return name.replaceAll('=2C', ',').replaceAll('=3D', '=');
}

function checkActing(user: string, actingFor: string): void {
  if (actingFor !== '' && actingFor !== user) {
    throw new WrongCredentials(`user ${shown(user)} may not act for another user`);
  }
}

function unknownUser(user: string): WrongCredentials {
  return new WrongCredentials(`user ${shown(user)} does not exist`);
}

function wrongPassword(user: string): WrongCredentials {
  return new WrongCredentials(`the password of user ${shown(user)} is wrong`);
}

function shown(user: string): string {
  return JSON.stringify(user.slice(0, MAX_SHOWN));
}
