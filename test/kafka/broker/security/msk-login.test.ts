/** The login of Amazon MSK. `clients/msk` tries it with AWS's libraries. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { SaslSession } from '../../../../src/kafka/broker/connection/sasl-session.ts';
import { beginExchange } from '../../../../src/kafka/broker/security/sasl-exchange.ts';
import { SaslUsers, verifiedUsersOf } from '../../../../src/kafka/broker/security/sasl-users.ts';
import { saslAuthenticate, saslHandshake } from '../../../../src/kafka/protocol/schemas/authentication.ts';
import { bearer } from '../../../support/kafka/logins.ts';

const test = suite('the login of Amazon MSK');

/** `aws-msk-iam-sasl-signer-js` 1.0.3 has made it, with the secret below. */
const SIGNED = new URL(
  'https://kafka.eu-west-1.amazonaws.com/?Action=kafka-cluster%3AConnect' +
    '&User-Agent=aws-msk-iam-sasl-signer-js%2F1.0.3&X-Amz-Algorithm=AWS4-HMAC-SHA256' +
    '&X-Amz-Credential=AKIAMADEUP%2F20261229%2Feu-west-1%2Fkafka-cluster%2Faws4_request' +
    '&X-Amz-Date=20261229T160724Z&X-Amz-Expires=900&X-Amz-Security-Token=made%2Fup%2Bsession%3D%3D' +
    '&X-Amz-Signature=14adf961c6baf443220af9ab25e2320734eeabce8b234f0c4bac16ea071bbfd5&X-Amz-SignedHeaders=host',
);
const SIGNED_AT = Date.parse('2026-12-29T16:07:24Z');

function usersAt(now: number, secret: string | null = 'a made-up/secret+'): SaslUsers {
  const passwords = new Map<string, string>(secret === null ? [] : [['AKIAMADEUP', secret]]);
  const config = { mechanisms: ['AWS_MSK_IAM', 'OAUTHBEARER'], passwords } as const;
  return new SaslUsers(config, { randomBytes: () => Buffer.alloc(16), unixMs: () => now, findKeys: () => null });
}

/** The user and the seconds until the expiry, or the refusal. Both forms must agree. */
function outcomeOf(changes: Record<string, string> = {}, users = usersAt(SIGNED_AT)): string {
  const members = { ...Object.fromEntries(SIGNED.searchParams), ...changes };
  const url = `${SIGNED.origin}/?${new URLSearchParams(members).toString()}`;
  const lowered = Object.entries(members).map(([name, value]) => [name.toLowerCase(), value]);
  const json = JSON.stringify({ version: '2020_10_22', host: SIGNED.host, ...Object.fromEntries(lowered) });
  const forms = { OAUTHBEARER: bearer(Buffer.from(url).toString('base64url')), AWS_MSK_IAM: json };
  const [first = '', second] = (['OAUTHBEARER', 'AWS_MSK_IAM'] as const).map((mechanism) => {
    const exchange = beginExchange(users, mechanism);
    try {
      const { user, expiresAt = 0 } = exchange(forms[mechanism]);
      if (user === null) exchange('\x01');
      return `${user} for ${(expiresAt - SIGNED_AT) / 1_000} s`;
    } catch (error) {
      return (error as Error).message.replace(/^wrong \w+: /, '');
    }
  });
  assert.is(first, second);
  return first;
}

test("a known key needs its signature, which covers all but the client's name", () => {
  assert.is(outcomeOf(), 'AKIAMADEUP for 900 s');
  assert.is(outcomeOf({ 'User-Agent': 'another' }), 'AKIAMADEUP for 900 s');
  assert.is(outcomeOf({}, usersAt(SIGNED_AT, 'another secret')), 'its signature is wrong');
  for (const changes of [{ 'X-Amz-Expires': '901' }, { 'X-Amz-Security-Token': '' }])
    assert.is(outcomeOf(changes), 'its signature is wrong');
});

test('another key is refused beside users, and else taken as it is, also with a fraction of a second', () => {
  const credential = String(SIGNED.searchParams.get('X-Amz-Credential')).replace('AKIAMADEUP', 'ASIAOTHER');
  const changes = { 'X-Amz-Credential': credential, 'X-Amz-Expires': '61.233' };
  assert.is(outcomeOf(changes), 'its access key is not among the users');
  assert.is(outcomeOf(changes, usersAt(SIGNED_AT, null)), 'ASIAOTHER for 61.233 s');
});

test('an unknown key never becomes a super user, a user of another listener, or the subject of a signed token', () => {
  const listener = (more: object) => ({ tls: null, sasl: { mechanisms: [], passwords: new Map(), ...more } });
  const outcomeBeside = (other: Parameters<typeof verifiedUsersOf>[0][number], superUsers: string[] = []): string => {
    const verifiedUsers = verifiedUsersOf([listener({}), other], superUsers);
    const sources = { randomBytes: () => Buffer.alloc(16), unixMs: () => SIGNED_AT, findKeys: () => null };
    const config = { mechanisms: ['AWS_MSK_IAM', 'OAUTHBEARER'], passwords: new Map() } as const;
    return outcomeOf({}, new SaslUsers(config, { ...sources, verifiedUsers }));
  };
  assert.is(outcomeBeside(listener({}), ['User:admin']), 'AKIAMADEUP for 900 s');
  assert.match(outcomeBeside(listener({}), ['User:AKIAMADEUP']), 'names a super user or a configured user');
  assert.match(outcomeBeside(listener({ passwords: new Map([['AKIAMADEUP', 'x']]) })), 'a configured user');
  assert.is(outcomeBeside(listener({ tokenRules: {} })), 'unverified:AKIAMADEUP for 900 s');
  assert.is(outcomeBeside({ tls: { requestCert: true }, sasl: null }), 'unverified:AKIAMADEUP for 900 s');
});

test('a verified key cannot be renewed with an unknown one, but an unknown one can', () => {
  const renew = (...keys: string[]): string | null => {
    let now = SIGNED_AT;
    const passwords = new Map<string, string>(keys[0] === 'AKIAMADEUP' ? [['AKIAMADEUP', 'a made-up/secret+']] : []);
    const config = { mechanisms: ['AWS_MSK_IAM'], passwords } as const;
    const users = new SaslUsers(config, {
      randomBytes: () => Buffer.alloc(16),
      unixMs: () => now,
      findKeys: () => null,
    });
    let request = {};
    const frames = { read: () => request } as never;
    const session = new SaslSession(
      users,
      frames,
      () => false,
      (_, step) => void step(),
    );
    const send = (api: object, message: object): void => {
      request = { api, header: { version: 1, correlationId: 1 }, message };
      session.handleFrame(new Uint8Array(0), () => undefined);
    };
    for (const key of keys) {
      const fields = [...SIGNED.searchParams].map(([name, value]) => [
        name.toLowerCase(),
        value.replace('AKIAMADEUP', key),
      ]);
      const login = JSON.stringify({ version: '2020_10_22', host: SIGNED.host, ...Object.fromEntries(fields) });
      send(saslHandshake, { mechanism: 'AWS_MSK_IAM' });
      send(saslAuthenticate, { authBytes: Buffer.from(login) });
      now += 2_000;
    }
    return session.user;
  };
  assert.is(renew('ASIAONE', 'ASIATWO', 'AKIAMADEUP', 'ASIATHREE'), 'ASIAONE');
  assert.is(renew('AKIAMADEUP', 'AKIAMADEUP'), 'AKIAMADEUP');
  assert.throws(() => renew('AKIAMADEUP', 'ASIAOTHER'), /not among the users/);
});

test('a login is valid from its date to its expiry', () => {
  assert.is(outcomeOf({}, usersAt(SIGNED_AT + 899_999)), 'AKIAMADEUP for 900 s');
  assert.is(outcomeOf({}, usersAt(SIGNED_AT + 900_000)), 'it has expired');
  assert.is(outcomeOf({}, usersAt(SIGNED_AT - 3_600_000)), 'it was signed in the future');
});

test('malformed and oversized logins are refused', () => {
  for (const changes of [{ Action: 's3:GetObject' }, { 'X-Amz-Signature': '' }, { 'X-Amz-Credential': 'AKIAMADEUP' }])
    assert.is(outcomeOf(changes), 'it is not a signed request for kafka-cluster:Connect');
  for (const changes of [{ 'X-Amz-Date': 'today' }, { 'X-Amz-Expires': '-1' }, { 'X-Amz-Expires': '1e9' }])
    assert.is(outcomeOf(changes), 'its date or its expiry is malformed');
  assert.is(outcomeOf({ 'User-Agent': 'a'.repeat(70_000) }), 'its token has more than 65536 characters');
  for (const message of ['', '[]', 'null', '{"version":"2030"}'])
    assert.throws(() => beginExchange(usersAt(SIGNED_AT), 'AWS_MSK_IAM')(message), /it is not JSON with the version/);
});

test.run();
