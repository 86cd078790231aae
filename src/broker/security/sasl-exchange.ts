/**
 * The server's side of the SASL mechanisms PLAIN (RFC 4616) and SCRAM (RFC 5802). Their messages are tokens: the client
 * sends the first one, and the server answers each.
 */
import type { SaslMechanism, SaslUsers } from './sasl-users.js';
import { isProof, serverSignature, type ScramMechanism } from '../../kafka/protocol/scram-proof.js';

export interface SaslAnswer {
  readonly token: Uint8Array;
  /** The client has proved that it knows the password of this user. Null: more tokens follow. */
  readonly user: string | null;
}

/** Answers the next token. Throws `WrongCredentials`. */
export type SaslExchange = (token: string) => SaslAnswer;

/** The message is for the log of the broker. The client must not learn which users exist. */
export class WrongCredentials extends Error {}

const MAX_SHOWN = 40;

/** `serverNonce`: any text that no other exchange has used. */
export function beginExchange(
  users: SaslUsers,
  mechanism: SaslMechanism,
  serverNonce = users.randomBytes().toString('base64'),
): SaslExchange {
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
      // Older versions of librdkafka send their own part of the nonce twice.
      const [, clientFinal = '', repeated = '', proof = ''] = CLIENT_FINAL.exec(last) ?? [];
      const signed = `${clientFirst},${serverFirst},${clientFinal}`;
      const given = Buffer.from(proof, 'base64');
      if (!repeated.endsWith(nonce) || !isProof(given, signed, keys)) throw wrongPassword(user);
      return { token: Buffer.from(`v=${serverSignature(signed, keys)}`), user };
    };
    return { token: Buffer.from(serverFirst), user: null };
  };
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
  return new WrongCredentials(`there is no user ${shown(user)}`);
}

function wrongPassword(user: string): WrongCredentials {
  return new WrongCredentials(`the password of user ${shown(user)} is wrong`);
}

function shown(user: string): string {
  return JSON.stringify(user.slice(0, MAX_SHOWN));
}
