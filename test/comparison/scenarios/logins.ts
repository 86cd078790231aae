/** What a client sends first: ApiVersions, the exchanges of SASL, and old versions. Also the users of SCRAM. */
import * as fc from 'fast-check';
import { must } from '../../../src/base/errors/assert.ts';
import { NO_UUID } from '../../../src/kafka/protocol/fields.ts';
import { createTopics, deleteTopics } from '../../../src/kafka/protocol/schemas/administration.ts';
import { saslAuthenticate, saslHandshake } from '../../../src/kafka/protocol/schemas/authentication.ts';
import { apiVersions, describeCluster, metadata } from '../../../src/kafka/protocol/schemas/cluster.ts';
import { offsetCommit, offsetFetch } from '../../../src/kafka/protocol/schemas/groups.ts';
import { fetch, listOffsets, produce } from '../../../src/kafka/protocol/schemas/records.ts';
import {
  alterUserScramCredentials,
  describeUserScramCredentials,
} from '../../../src/kafka/protocol/schemas/security.ts';
import { keysOfSalted, makeProof, saltPassword, SCRAM_MECHANISMS } from '../../../src/kafka/protocol/scram-proof.ts';
import type { Clients } from '../clients.ts';
import { PASSWORD } from '../names.ts';
import { defineScenario, mostly, operation, versionOf } from '../scenario.ts';

/** Each conversation has a connection of its own. */
interface State {
  connections: number;
}

interface Connection {
  readonly user: null;
  readonly client: string;
  readonly broker: number;
}

const FOR_NEW_GROUPS = new Set([76, 77, 78, 79, 83, 84, 85, 86, 87, 88, 89, 90, 91, 92, 93]);
const salt = Buffer.from('salt');
const scramUser = fc.constantFrom('@one', '@one', '@a,b=c');

const greetings = fc.record({
  version: versionOf(apiVersions),
  clientSoftwareName: mostly(fc.constant('client'), '', 'a b', 'a-'),
  clientSoftwareVersion: mostly(fc.constant('1.0'), '', '1_0'),
  cluster: mostly(fc.constant(null), 'right', 'right', 'wrong'),
  nodeId: mostly(fc.constant(-1), 1, 2),
});
type Greeting = typeof greetings extends fc.Arbitrary<infer Given> ? Given : never;

/** Without the APIs and the levels of share groups and streams groups, which the manual lists as missing. */
async function greet(clients: Clients, { version, cluster, ...given }: Greeting, route: Partial<Connection> = {}) {
  const { clusterId } = await clients.look(describeCluster, 0, { includeClusterAuthorizedOperations: false });
  const expected =
    cluster === null ? {} : { clusterId: cluster === 'right' ? clusterId : 'wrong', nodeId: -given.nodeId };
  const isKnown = ({ name }: { readonly name: string }): boolean => !/^(share|streams)\./.test(name);
  await clients.ask(
    apiVersions,
    version,
    { ...given, ...expected },
    {
      ...route,
      normalise: ({ apiKeys, finalizedFeatures, finalizedFeaturesEpoch, ...rest }) => ({
        ...rest,
        apiKeys: apiKeys.filter(({ apiKey }) => !FOR_NEW_GROUPS.has(apiKey)),
        finalizedFeatures: finalizedFeatures.filter(isKnown),
        hasEpoch: finalizedFeaturesEpoch >= 0,
      }),
    },
  );
}

/** Returns the broker's token. Null: the login has failed. */
type SendToken = (token: string) => Promise<string | null>;

const TOKEN_FLAWS = ['user', 'secret', 'acting', 'self', 'garbage', 'empty'] as const;
const logins = fc.record({
  greetings: fc.array(greetings, { maxLength: 2 }),
  mechanism: mostly(fc.constantFrom('PLAIN', ...SCRAM_MECHANISMS, 'OAUTHBEARER', 'OAUTHBEARER'), 'GSSAPI', 'plain', ''),
  version: versionOf(saslAuthenticate),
  order: mostly(fc.constant(null), 'no handshake', 'two handshakes', 'early request', 'late greeting', 'old handshake'),
  flaw: fc.oneof(fc.constant(null), fc.constantFrom(...TOKEN_FLAWS, 'nonce')),
  scramUser,
  claims: fc.constantFrom(
    {},
    {},
    { scope: 'a b' },
    { scope: ['a'] },
    { scope: 1 },
    { exp: 1 },
    { iat: 4e9 },
    { sub: 1 },
    { exp: '1' },
  ),
  extension: mostly(fc.constant(''), 'trace=a b\x01', 'a1=b\x01', 'a=\x01'),
  after: fc.constantFrom('request', 'request', 'token', 'again'),
});
type Login = typeof logins extends fc.Arbitrary<infer Given> ? Given : never;

function actingFor({ flaw }: Login, user: string): string {
  if (flaw === 'acting') return 'another';
  return flaw === 'self' ? user : '';
}

async function sendScram(send: SendToken, login: Login, user: string): Promise<void> {
  const mechanism = must(
    SCRAM_MECHANISMS.find((each) => each === login.mechanism),
    'a mechanism',
  );
  const acting = actingFor(login, user).replace(/.+/, 'a=$&');
  const first = `n=${user.replaceAll('=', '=3D').replaceAll(',', '=2C')},r=mine`;
  const challenge = await send(`n,${user.includes(',') ? '' : acting},${first}`);
  const [, nonce, iterations] = /^r=([^,]+),.*i=(\d+)$/.exec(challenge ?? '') ?? [];
  if (challenge === null || nonce === undefined) return;
  const terms = { salt, iterations: Number(iterations) };
  const salted = saltPassword(login.flaw === 'secret' ? 'wrong' : PASSWORD, mechanism, terms);
  const last = `c=biws,r=${login.flaw === 'nonce' ? 'mine' : ''}${nonce}`;
  const proof = makeProof(salted, `${first},${challenge},${last}`, keysOfSalted(salted, mechanism, terms));
  await send(`${last},p=${proof.toString('base64')}`);
}

async function sendBearer(send: SendToken, login: Login, user: string): Promise<void> {
  const header = { alg: login.flaw === 'secret' ? 'HS256' : 'none' };
  const parts = [header, { sub: user, exp: 4e9, ...login.claims }].map((part) => Buffer.from(JSON.stringify(part)));
  const token = `${parts.map((part) => part.toString('base64url')).join('.')}.${login.flaw === 'nonce' ? 'AA' : ''}`;
  const acting = actingFor(login, user).replace(/.+/, 'a=$&');
  const challenge = await send(`n,${acting},\x01auth=Bearer ${token}\x01${login.extension}\x01`);
  if (challenge !== null && challenge !== '') await send('\x01');
}

async function sendTokens(clients: Clients, login: Login, route: Connection): Promise<void> {
  const { mechanism, flaw, version } = login;
  const send: SendToken = async (token) => {
    const response = await clients.ask(
      saslAuthenticate,
      version,
      { authBytes: Buffer.from(token) },
      {
        ...route,
        normalise: ({ authBytes, sessionLifetimeMs, ...rest }) => {
          const text = Buffer.from(authBytes)
            .toString()
            .replace(/^(r=mine|v=)[^,]+/, '$1');
          return { ...rest, text, expires: sessionLifetimeMs > 0 };
        },
      },
    );
    return response?.errorCode === 0 ? Buffer.from(response.authBytes).toString() : null;
  };
  // An unsigned token for a user with a password is a listed departure.
  const withoutScram = mechanism === 'OAUTHBEARER' ? '%carol' : '%alice';
  const known = mechanism.startsWith('SCRAM') ? login.scramUser : withoutScram;
  const user = flaw === 'user' ? 'unknown' : clients.names.forCluster(known);
  if (flaw === 'garbage' || flaw === 'empty') await send(flaw === 'empty' ? '' : 'garbage');
  else if (mechanism.startsWith('SCRAM')) await sendScram(send, login, user);
  else if (mechanism === 'OAUTHBEARER') await sendBearer(send, login, user);
  else await send(`${actingFor(login, user)}\0${user}\0${flaw === 'secret' ? 'wrong' : PASSWORD}`);
}

const logIn = operation(10, logins, async (clients, login, state: State) => {
  const { mechanism, order, after } = login;
  state.connections += 1;
  const route = { user: null, client: `client ${state.connections}`, broker: 1 };
  const shake = () => clients.ask(saslHandshake, order === 'old handshake' ? 0 : 1, { mechanism }, route);
  const topics = [{ name: '@a', topicId: NO_UUID }];
  const request = () => clients.ask(metadata, 12, { topics, allowAutoTopicCreation: false }, route);
  for (const greeting of login.greetings) await greet(clients, greeting, route);
  if (order !== 'no handshake') await shake();
  if (order === 'two handshakes') await shake();
  if (order === 'early request') await request();
  if (order === 'late greeting') await clients.ask(apiVersions, 0, {}, route);
  await sendTokens(clients, login, route);
  if (after === 'again') await shake();
  if (after !== 'request') await sendTokens(clients, { ...login, flaw: login.flaw === 'self' ? 'user' : null }, route);
  await request();
});

const user = mostly(scramUser, '', '@other');
const mechanism = mostly(fc.constantFrom(1, 2), 0, 3);
const changes = fc.record({
  deletions: fc.array(fc.record({ name: user, mechanism }), { maxLength: 1 }),
  upsertions: fc.array(
    fc.record({ name: user, mechanism, iterations: mostly(fc.constant(4_096), 4_095, 4_097, 16_385) }),
    { maxLength: 2 },
  ),
});

const alterUsers = operation(4, changes, (clients, { deletions, upsertions }) => {
  const complete = upsertions.map((each) => {
    const terms = { salt, iterations: each.iterations };
    return {
      ...each,
      salt,
      saltedPassword: saltPassword(PASSWORD, SCRAM_MECHANISMS[each.mechanism - 1] ?? 'SCRAM-SHA-256', terms),
    };
  });
  return clients.ask(alterUserScramCredentials, 0, { deletions, upsertions: complete });
});

const describeUsers = operation(2, fc.option(fc.array(user, { maxLength: 3 })), (clients, names) =>
  clients.ask(describeUserScramCredentials, 0, { users: names?.map((name) => ({ name })) ?? null }, { broker: 3 }),
);

const OLD_REQUESTS: readonly ((clients: Clients, version: number) => Promise<unknown>)[] = [
  (clients, version) => clients.ask(produce, version % 3, { acks: 1, timeoutMs: 0, topicData: [] }),
  (clients, version) =>
    clients.ask(fetch, version % 4, { maxWaitMs: 0, minBytes: 0, topics: [], forgottenTopicsData: [] }),
  (clients) => clients.ask(listOffsets, 0, { replicaId: -1, topics: [] }),
  (clients, version) => clients.ask(offsetCommit, version % 2, { groupId: '@g', topics: [] }),
  (clients) => clients.ask(offsetFetch, 0, { groupId: '@g', topics: [], groups: [] }),
  (clients, version) => clients.ask(createTopics, version % 2, { topics: [] }),
  (clients) => clients.ask(deleteTopics, 0, { topics: [], topicNames: [], timeoutMs: 0 }),
];

const sendOld = operation(2, fc.tuple(fc.nat(OLD_REQUESTS.length - 1), fc.nat(11)), (clients, [which, version]) =>
  must(OLD_REQUESTS[which], 'a request')(clients, version),
);

export const scenarios = [
  defineScenario<State>({
    name: 'logins',
    state: () => ({ connections: 0 }),
    operations: {
      logIn,
      alterUsers,
      describeUsers,
      sendOld,
      greet: operation(2, greetings, (clients, given) => greet(clients, given)),
    },
    opening: ['alterUsers', 'alterUsers'],
    closing: ['describeUsers'],
    length: [4, 10],
    share: 5,
    recordedSeeds: 10,
  }),
];
