/** The tokens of SASL mechanisms, and what a client may send before it has authenticated. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { APIS } from '../../../../src/kafka/broker/apis/handlers.ts';
import { ClientConnection } from '../../../../src/kafka/broker/connection/connection.ts';
import { beginExchange } from '../../../../src/kafka/broker/security/sasl-exchange.ts';
import { SaslSession } from '../../../../src/kafka/broker/connection/sasl-session.ts';
import { SASL_MECHANISMS, SaslUsers } from '../../../../src/kafka/broker/security/sasl-users.ts';
import { saslAuthenticate, saslHandshake } from '../../../../src/kafka/protocol/schemas/authentication.ts';
import { apiVersions, metadata } from '../../../../src/kafka/protocol/schemas/cluster.ts';
import { ErrorCode } from '../../../../src/kafka/protocol/error-codes.ts';
import { makeProof, saltPassword, scramKeys } from '../../../../src/kafka/protocol/scram-proof.ts';
import {
  framed,
  readRequest,
  readResponse,
  writeRequest,
  writeResponse,
} from '../../../../src/kafka/protocol/frames.ts';

const test = suite('SASL');

const passwords = new Map([
  ['user', 'pencil'],
  ['a,b=c', 'secret'],
]);
const salt = Buffer.from('W22ZaJ0SNY7soEsUEjb6gQ==', 'base64');
const mechanisms = SASL_MECHANISMS.filter((each) => each !== 'AWS_MSK_IAM');
let now = 1_000_000;
const users = new SaslUsers(
  { mechanisms, passwords },
  { randomBytes: () => salt, unixMs: () => now, findKeys: () => null },
);

const refusalOf = (act: () => unknown): string => {
  try {
    act();
    return '';
  } catch (error) {
    return (error as Error).message;
  }
};

test('SCRAM-SHA-256 exchanges the messages of the example in RFC 7677', () => {
  const take = beginExchange(users, 'SCRAM-SHA-256', '%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0');
  const first = take('n,,n=user,r=rOprNGfwEbeRWgbNEkqO');
  const nonce = 'rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0';
  assert.equal([String(first.token), first.user], [`r=${nonce},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096`, null]);
  const last = take(`c=biws,r=${nonce},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=`);
  assert.equal([String(last.token), last.user], ['v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=', 'user']);
});

test('SCRAM refuses unknown users, wrong proofs and messages of another form', () => {
  const start = (first: string) => {
    const take = beginExchange(users, 'SCRAM-SHA-512', 'of-the-server');
    take(first);
    return take;
  };
  assert.is(
    refusalOf(() => start('n,,n=eve,r=mine')),
    'user "eve" does not exist',
  );
  assert.is(
    refusalOf(() => start('n,a=user,n=a=2Cb=3Dc,r=mine')),
    'user "a,b=c" may not act for another user',
  );
  assert.match(
    refusalOf(() => start('p=tls-unique,,n=user,r=mine')),
    'SCRAM-SHA-512 requires',
  );
  for (const last of ['', 'c=biws,r=mineof-the-server,p=AAAA', 'c=biws,r=mine,p=AAAA', 'c=biws,r=mineof-the-server']) {
    const take = start('n,a=a=2Cb=3Dc,n=a=2Cb=3Dc,r=mine');
    assert.is(
      refusalOf(() => take(last)),
      'the password of user "a,b=c" is wrong',
      last,
    );
  }
});

test('PLAIN takes the password of the user, and nothing else', () => {
  const refusal = (token: string): string => refusalOf(() => beginExchange(users, 'PLAIN')(token));
  assert.is(beginExchange(users, 'PLAIN')('\0user\0pencil').user, 'user');
  assert.is(refusal('user\0user\0pencil'), '');
  assert.is(refusal('\0user\0pen'), 'the password of user "user" is wrong');
  assert.is(refusal('\0constructor\0x'), 'user "constructor" does not exist');
  assert.is(refusal('a,b=c\0user\0pencil'), 'user "user" may not act for another user');
  for (const token of ['', 'user', '\0user', '\0user\0pencil\0']) assert.match(refusal(token), 'PLAIN requires', token);
});

function createScenario(isStrict = false, known = users) {
  const findings: string[] = [];
  const sent: Uint8Array[] = [];
  const served: string[] = [];
  let refusal = '';
  const session = new SaslSession(
    known,
    {
      read: (frame) => readRequest(frame, APIS),
      after: () => undefined,
      reportFailure: () => undefined,
      handleApiVersions(_, answer) {
        served.push('versions');
        answer([]);
      },
    },
    (_, rule) => findings.push(rule) > 0 && isStrict,
    (request, step, send) => send(writeResponse(request, step())),
  );
  const connection = new ClientConnection(
    {
      send(chunks, taken) {
        sent.push(Buffer.concat(chunks));
        taken();
      },
      pause: () => undefined,
      resume: () => undefined,
      refuse(reason, lastAnswer) {
        refusal = reason;
        sent.push(Buffer.concat(lastAnswer));
      },
      later: (work) => {
        work();
      },
    },
    (_, answer) => {
      served.push('request');
      answer([]);
    },
    session,
  );
  const receive = (chunks: readonly Uint8Array[]): Buffer => {
    sent.length = 0;
    connection.receive(Buffer.concat(chunks));
    return Buffer.concat(sent).subarray(4);
  };
  return { receive, session, served, findings, refusal: () => refusal };
}

const handshake = (mechanism: string, version = 1) => writeRequest(saslHandshake, version, { mechanism });
const token = (text: string) => writeRequest(saslAuthenticate, 2, { authBytes: Buffer.from(text) });
const askMetadata = writeRequest(metadata, 9, { topics: null });

test('a client asks for versions, names a mechanism, authenticates, and is then served', () => {
  const { receive, served, refusal } = createScenario();
  receive(writeRequest(apiVersions, 3, { clientSoftwareName: 'a', clientSoftwareVersion: '1' }));
  const known = readResponse(saslHandshake, 1, receive(handshake('PLAIN')));
  assert.equal(known, { errorCode: ErrorCode.NONE, mechanisms });
  const answer = readResponse(saslAuthenticate, 2, receive(token('\0user\0pencil')));
  assert.equal([answer.errorCode, answer.sessionLifetimeMs], [ErrorCode.NONE, 0]);
  receive(askMetadata);
  assert.equal([served, refusal()], [['versions', 'request'], '']);
});

test('after the first version of the handshake, tokens have no header', () => {
  const { receive, served } = createScenario();
  receive(handshake('PLAIN', 0));
  assert.is(receive(framed([Buffer.from('\0user\0pencil')])).length, 0);
  receive(askMetadata);
  assert.equal(served, ['request']);
  const other = createScenario();
  other.receive(handshake('PLAIN', 0));
  assert.is(other.receive(framed([Buffer.from('\0user\0wrong')])).length, 0);
  assert.is(other.refusal(), 'authentication failed: the password of user "user" is wrong');
});

test('a refused client gets the reason, but does not learn which users exist', () => {
  for (const credentials of ['\0user\0wrong', '\0eve\0wrong']) {
    const { receive, refusal } = createScenario();
    receive(handshake('PLAIN'));
    const { errorCode, errorMessage } = readResponse(saslAuthenticate, 2, receive(token(credentials)));
    const reason = 'Authentication failed: Invalid username or password';
    assert.equal([errorCode, errorMessage], [ErrorCode.SASL_AUTHENTICATION_FAILED, reason]);
    assert.match(refusal(), /^authentication failed: /);
  }
  const { receive, refusal } = createScenario();
  const { errorCode } = readResponse(saslHandshake, 1, receive(handshake('GSSAPI')));
  assert.is(errorCode, ErrorCode.UNSUPPORTED_SASL_MECHANISM);
  assert.is(refusal(), `the client requested the mechanism "GSSAPI"; expected one of: ${mechanisms.join(', ')}`);
});

test('anything else before the authentication ends the connection', () => {
  const large = Buffer.alloc(4);
  large.writeInt32BE(600_000);
  const cases: readonly [readonly Uint8Array[][], string][] = [
    [[[...askMetadata]], 'Metadata before the client has authenticated'],
    [[[...token('\0user\0pencil')]], 'SaslAuthenticate before the client has authenticated'],
    [[[...handshake('PLAIN')], [...askMetadata]], 'Metadata before the client has authenticated'],
    [[[large]], 'a request of 600000 bytes exceeds the limit of 524288 bytes'],
  ];
  for (const [requests, reason] of cases) {
    const { receive, served, refusal } = createScenario();
    for (const request of requests) receive(request);
    assert.equal([served, refusal()], [[], reason]);
  }
});

test('a request in the middle of the exchange gets ILLEGAL_SASL_STATE', () => {
  const { receive } = createScenario();
  receive(handshake('PLAIN'));
  assert.is(readResponse(saslHandshake, 1, receive(handshake('PLAIN'))).errorCode, ErrorCode.ILLEGAL_SASL_STATE);
});

test('only strict brokers refuse a second ApiVersions', () => {
  for (const isStrict of [false, true]) {
    const { receive, served, findings } = createScenario(isStrict);
    const ask = (name: string) =>
      writeRequest(apiVersions, 3, { clientSoftwareName: name, clientSoftwareVersion: '1' });
    for (const name of ['not valid', 'valid', 'again']) receive(ask(name));
    assert.equal([served.length, findings], [isStrict ? 2 : 3, ['repeated-api-versions']]);
  }
});

test('only strict brokers refuse the nonce of older versions of librdkafka', () => {
  for (const isStrict of [false, true]) {
    const { receive, findings } = createScenario(isStrict);
    const send = (text: string) => readResponse(saslAuthenticate, 2, receive(token(text)));
    receive(handshake('SCRAM-SHA-256'));
    const challenge = Buffer.from(send('n,,n=user,r=mine').authBytes).toString();
    const final = `c=biws,r=mine${challenge.slice(2, challenge.indexOf(','))}`;
    const keys = scramKeys('pencil', 'SCRAM-SHA-256', salt);
    const salted = saltPassword('pencil', 'SCRAM-SHA-256', keys);
    const proof = makeProof(salted, `n=user,r=mine,${challenge},${final}`, keys).toString('base64');
    const expected = isStrict ? ErrorCode.SASL_AUTHENTICATION_FAILED : ErrorCode.NONE;
    assert.equal([send(`${final},p=${proof}`).errorCode, findings], [expected, ['scram-nonce']]);
  }
});

function bearer(claims: object, { alg = 'none', signature = '', actingFor = '', extensions = '' } = {}): string {
  const parts = [{ alg }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'));
  return `n,${actingFor},\x01auth=Bearer ${parts.join('.')}.${signature}\x01${extensions}\x01`;
}

test('OAUTHBEARER takes unsigned tokens with any scope and extensions, and challenges all others', () => {
  now = 1_000_000;
  const valid = { sub: 'eve', exp: 1_060.5, iat: 1_000, scope: ['a', 'b'] };
  const answer = beginExchange(
    users,
    'OAUTHBEARER',
  )(bearer(valid, { actingFor: 'a=eve', extensions: 'trace=a b\x01' }));
  assert.equal([answer.user, answer.expiresAt], ['eve', 1_060_500]);
  const changes = [{ exp: 1_000 }, { exp: '2000' }, { exp: undefined }, { iat: 1_001 }, { sub: ' ' }, { scope: 1 }];
  const invalid = changes.map((change) => bearer({ ...valid, ...change }));
  for (const message of [...invalid, bearer(valid, { alg: 'HS256' }), bearer(valid, { signature: 'AA' })]) {
    const take = beginExchange(users, 'OAUTHBEARER');
    const { token: challenge, user } = take(message);
    assert.equal([String(challenge), user], ['{"status":"invalid_token"}', null]);
    assert.throws(() => take('\x01'), /^wrong token: it/);
  }
  const others = [bearer(valid, { actingFor: 'a=bob' }), bearer(valid, { extensions: 'a1=b\x01' }), '\x01', ''];
  for (const message of others)
    assert.throws(
      () => beginExchange(users, 'OAUTHBEARER')(message),
      /may not act for another user|does not send what OAUTHBEARER requires/,
    );
});

test('a session ends with its token, unless the same user authenticates again', () => {
  const logIn = ({ receive }: ReturnType<typeof createScenario>, sub: string) => {
    receive(handshake('OAUTHBEARER'));
    return readResponse(saslAuthenticate, 2, receive(token(bearer({ sub, exp: now / 1_000 + 60 }))));
  };
  const scenarios = [createScenario(), createScenario(), createScenario()] as const;
  const [renewed, silent, changed] = scenarios;
  for (const scenario of scenarios) assert.is(logIn(scenario, 'eve').sessionLifetimeMs, 60_000);
  now += 50_000;
  assert.is(logIn(renewed, 'eve').sessionLifetimeMs, 60_000);
  assert.is(logIn(changed, 'bob').errorCode, ErrorCode.SASL_AUTHENTICATION_FAILED);
  now += 20_000;
  for (const { receive } of scenarios) receive(askMetadata);
  assert.equal([renewed.served, silent.served, changed.served], [['request'], [], []]);
  assert.is(silent.refusal(), "the client's login has expired");
});

test('a client of Amazon MSK renews its login with another key, and stays the same user', () => {
  const sources = { randomBytes: () => salt, unixMs: () => now, findKeys: () => null };
  const { receive, session } = createScenario(
    false,
    new SaslUsers({ mechanisms: ['AWS_MSK_IAM'], passwords: new Map() }, sources),
  );
  const logIn = (key: string): number => {
    const members = {
      version: '2020_10_22',
      action: 'kafka-cluster:Connect',
      'x-amz-algorithm': 'AWS4-HMAC-SHA256',
      'x-amz-credential': `${key}/19700101/eu-west-1/kafka-cluster/aws4_request`,
      'x-amz-date': new Date(now).toISOString().replace(/[-:]|\.\d+/g, ''),
      'x-amz-expires': '900',
      'x-amz-signedheaders': 'host',
      'x-amz-signature': '0'.repeat(64),
    };
    receive(handshake('AWS_MSK_IAM'));
    return readResponse(saslAuthenticate, 2, receive(token(JSON.stringify(members)))).sessionLifetimeMs;
  };
  now = 1_000_000;
  assert.is(logIn('FIRST'), 900_000);
  now += 800_000;
  assert.equal([logIn('SECOND'), session.user], [900_000, 'FIRST']);
});

test('connections.max.reauth.ms ends a login with a password, and shortens one with a token', () => {
  const lifetimesMs = { PLAIN: 5_000, OAUTHBEARER: 30_000 };
  const sources = { randomBytes: () => salt, unixMs: () => now, findKeys: () => null };
  const limited = new SaslUsers({ mechanisms, passwords, lifetimesMs }, sources);
  const logIn = (
    { receive }: ReturnType<typeof createScenario>,
    mechanism = 'PLAIN',
    text = '\0user\0pencil',
  ): number => {
    receive(handshake(mechanism));
    return readResponse(saslAuthenticate, 2, receive(token(text))).sessionLifetimeMs;
  };
  const withToken = (seconds: number): number =>
    logIn(createScenario(false, limited), 'OAUTHBEARER', bearer({ sub: 'eve', exp: now / 1_000 + seconds }));
  assert.equal([withToken(60), withToken(10)], [30_000, 10_000]);
  const renewed = createScenario(false, limited);
  const silent = createScenario(false, limited);
  assert.equal([logIn(renewed), logIn(silent)], [5_000, 5_000]);
  now += 4_000;
  assert.is(logIn(renewed), 5_000);
  now += 2_000;
  for (const { receive } of [renewed, silent]) receive(askMetadata);
  assert.equal([renewed.served, silent.served], [['request'], []]);
});

test.run();
