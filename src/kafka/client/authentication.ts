/** The client's side of the SASL mechanisms PLAIN (RFC 4616) and SCRAM (RFC 5802). */
import { randomBytes } from 'node:crypto';
import { saslAuthenticate, saslHandshake } from '../protocol/schemas/authentication.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import {
  keysOfSalted,
  makeProof,
  MAX_ITERATIONS,
  saltPassword,
  serverSignature,
  type ScramMechanism,
} from '../protocol/scram-proof.ts';
import { KafkaError } from './client.ts';
import type { Connection } from './connection.ts';

export interface Credentials {
  readonly mechanism: 'PLAIN' | ScramMechanism;
  readonly username: string;
  readonly password: string;
}

const NONCE_BYTES = 24;
/** The GS2 header for "no channel binding": `n,,` in Base64. */
const NO_BINDING = 'biws';

/** Must be the first exchange on the connection. Rejects with a `KafkaError` if the broker refuses the user. */
export async function authenticate(connection: Connection, credentials: Credentials): Promise<void> {
  const { mechanism } = credentials;
  const { errorCode, mechanisms } = await connection.ask(saslHandshake, { mechanism }, 1);
  if (errorCode !== ErrorCode.NONE) {
    const known = mechanisms.length === 0 ? 'none' : mechanisms.join(', ');
    throw refusal(`The broker does not accept the SASL mechanism ${mechanism}. Enabled mechanisms: ${known}.`);
  }
  const send = async (token: string): Promise<string> => {
    const response = await connection.ask(saslAuthenticate, { authBytes: Buffer.from(token) }, 1);
    if (response.errorCode === ErrorCode.NONE) return Buffer.from(response.authBytes).toString();
    throw refusal(response.errorMessage ?? 'Wrong user name or password.');
  };
  if (mechanism === 'PLAIN') await send(`\0${credentials.username}\0${credentials.password}`);
  else await proveWithScram(send, credentials, mechanism);
}

async function proveWithScram(
  send: (token: string) => Promise<string>,
  { username, password }: Credentials,
  mechanism: ScramMechanism,
): Promise<void> {
  const ownNonce = randomBytes(NONCE_BYTES).toString('base64');
  const name = username.replaceAll('=', '=3D').replaceAll(',', '=2C');
  const first = `n=${name},r=${ownNonce}`;
  const response = await send(`n,,${first}`);
  const [, nonce = '', salt = '', count = ''] = /^r=([^,]+),s=([^,]+),i=(\d+)/.exec(response) ?? [];
  const parameters = { salt: Buffer.from(salt, 'base64'), iterations: Number(count) };
  if (!nonce.startsWith(ownNonce) || parameters.iterations < 1 || parameters.iterations > MAX_ITERATIONS) {
    throw refusal(`The broker's response is not valid for ${mechanism}.`);
  }
  const salted = saltPassword(password, mechanism, parameters);
  const keys = keysOfSalted(salted, mechanism, parameters);
  const last = `c=${NO_BINDING},r=${nonce}`;
  const signed = `${first},${response},${last}`;
  const verdict = await send(`${last},p=${makeProof(salted, signed, keys).toString('base64')}`);
  if (verdict !== `v=${serverSignature(signed, keys)}`)
    throw refusal("The broker's SCRAM signature is wrong, so it does not know the password.");
}

function refusal(reason: string): KafkaError {
  return new KafkaError('SASL_AUTHENTICATION_FAILED', reason);
}
