/** Users that Kafka's tools create, change and delete: what is refused, what is stored, and who can log in then. */
import { pbkdf2Sync } from 'node:crypto';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../../src/base/errors/assert.ts';
import { SASL_MECHANISMS, SaslUsers } from '../../../../src/kafka/broker/security/sasl-users.ts';
import { findScramKeys } from '../../../../src/kafka/broker/security/scram-credentials.ts';
import { ErrorCode } from '../../../../src/kafka/protocol/error-codes.ts';
import {
  alterUserScramCredentials,
  describeUserScramCredentials,
} from '../../../../src/kafka/protocol/schemas/security.ts';
import { scramKeys } from '../../../../src/kafka/protocol/scram-proof.ts';
import { BrokerNetwork } from '../broker-network.ts';

const test = suite('users that tools create');

const salt = Buffer.from('salt');
const SHA_256 = 1;
const SHA_512 = 2;

function passwordOf(name: string, password: string, mechanism = SHA_256, iterations = 4_096) {
  const [hash, bytes] = mechanism === SHA_256 ? (['sha256', 32] as const) : (['sha512', 64] as const);
  return { name, mechanism, iterations, salt, saltedPassword: pbkdf2Sync(password, salt, iterations, bytes, hash) };
}

function createScenario() {
  const network = new BrokerNetwork(2);
  network.settle();
  return {
    network,
    image: () => must(network.instances.get(2), 'a broker').broker.image,
    alter: (upsertions: ReturnType<typeof passwordOf>[], deletions: { name: string; mechanism: number }[] = []) => {
      const { results } = network.ask(1, alterUserScramCredentials, { deletions, upsertions });
      return results.map(({ user, errorCode }) => [user, errorCode]);
    },
    describe: (...names: string[]) => {
      const { results } = network.ask(2, describeUserScramCredentials, { users: names.map((name) => ({ name })) });
      return results.map(({ user, errorCode, credentialInfos }) => [user, errorCode, credentialInfos.length]);
    },
  };
}

test('the keys of a new password are those that the password has, and every broker knows them', () => {
  const { alter, image, describe, network } = createScenario();
  assert.equal(alter([passwordOf('alice', 'pencil'), passwordOf('bob', 'secret', SHA_512)]), [
    ['alice', ErrorCode.NONE],
    ['bob', ErrorCode.NONE],
  ]);
  assert.equal(findScramKeys(image(), 'alice', 'SCRAM-SHA-256'), scramKeys('pencil', 'SCRAM-SHA-256', salt));
  assert.equal(findScramKeys(image(), 'bob', 'SCRAM-SHA-512'), scramKeys('secret', 'SCRAM-SHA-512', salt));
  assert.is(findScramKeys(image(), 'alice', 'SCRAM-SHA-512'), null);
  assert.equal(describe(), [
    ['alice', ErrorCode.NONE, 1],
    ['bob', ErrorCode.NONE, 1],
  ]);
  const { results } = network.ask(1, describeUserScramCredentials, { users: [{ name: 'bob' }] });
  assert.equal(results[0]?.credentialInfos, [{ mechanism: SHA_512, iterations: 4_096 }]);
  assert.equal(alter([], [{ name: 'alice', mechanism: SHA_256 }]), [['alice', ErrorCode.NONE]]);
  assert.equal(describe('alice', 'bob', 'bob'), [
    ['alice', ErrorCode.RESOURCE_NOT_FOUND, 0],
    ['bob', ErrorCode.DUPLICATE_RESOURCE, 0],
  ]);
});

test('wrong changes are refused, each with its error', () => {
  const { alter, describe } = createScenario();
  const refused = [
    passwordOf('', 'x'),
    { ...passwordOf('unknown', 'x'), mechanism: 3 },
    { ...passwordOf('few', 'x'), iterations: 4_095 },
    { ...passwordOf('many', 'x'), iterations: 16_385 },
    passwordOf('twice', 'x'),
    passwordOf('twice', 'x', SHA_512),
  ];
  assert.equal(alter(refused, [{ name: 'nobody', mechanism: SHA_256 }]), [
    ['nobody', ErrorCode.RESOURCE_NOT_FOUND],
    ['', ErrorCode.UNACCEPTABLE_CREDENTIAL],
    ['unknown', ErrorCode.UNSUPPORTED_SASL_MECHANISM],
    ['few', ErrorCode.UNACCEPTABLE_CREDENTIAL],
    ['many', ErrorCode.UNACCEPTABLE_CREDENTIAL],
    ['twice', ErrorCode.DUPLICATE_RESOURCE],
  ]);
  assert.equal(describe(), []);
});

test('a password that a tool has set replaces the one of the options until it is deleted', () => {
  const { alter, image } = createScenario();
  const users = new SaslUsers(
    { mechanisms: SASL_MECHANISMS, passwords: new Map([['alice', 'of the options']]) },
    { randomBytes: () => salt, unixMs: () => 0, findKeys: (...names) => findScramKeys(image(), ...names) },
  );
  const isPassword = (password: string): boolean => {
    const { storedKey } = must(users.scramKeys('alice', 'SCRAM-SHA-256'), 'keys');
    return storedKey.equals(scramKeys(password, 'SCRAM-SHA-256', salt).storedKey);
  };
  assert.ok(isPassword('of the options'));
  alter([passwordOf('alice', 'changed')]);
  assert.ok(isPassword('changed'));
  assert.is(users.isPassword('alice', 'of the options'), true, 'PLAIN has passwords of the options only');
  alter([], [{ name: 'alice', mechanism: SHA_256 }]);
  assert.ok(isPassword('of the options'));
  assert.is(users.scramKeys('eve', 'SCRAM-SHA-256'), null);
});

test.run();
