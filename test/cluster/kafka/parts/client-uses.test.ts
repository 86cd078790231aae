/** Which uses of clients outlast their connections. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClientUses } from '../../../../src/cluster/kafka/hosts/client-uses.ts';

const test = suite('the uses of clients');

/** Each connection has the same client id, and uses the topic of its name. */
function connected(...names: string[]): ClientUses {
  const uses = new ClientUses();
  for (const name of names) {
    uses.update({ kind: 'connected', connection: name, broker: name.length, clientId: 'shared' });
    uses.update({ kind: 'used', connection: name, what: 'topic', name });
  }
  return uses;
}

test("a closed client's topics are no longer in use, although others have its id", () => {
  const uses = connected('service', 'test');
  uses.update({ kind: 'closed', connection: 'test', by: 'client' });
  assert.equal([...uses.all().topic], ['service']);
});

test('the use of an idle connection lasts as long as its client has another', () => {
  const uses = connected('orders', 'rare');
  uses.update({ kind: 'closed', connection: 'rare', by: 'idleClient' });
  assert.equal([...uses.all().topic], ['orders', 'rare']);
  uses.update({ kind: 'closed', connection: 'orders', by: 'client' });
  assert.not.ok(uses.hasClients);
});

test('a use at a dead broker passes to the next connection that has it', () => {
  const uses = connected('service', 'test');
  uses.loseBroker('test'.length, 0);
  assert.equal([...uses.all().topic], ['service', 'test']);
  uses.update({ kind: 'connected', connection: 'again', broker: 1, clientId: 'shared' });
  uses.update({ kind: 'used', connection: 'again', what: 'topic', name: 'test' });
  uses.update({ kind: 'closed', connection: 'again', by: 'client' });
  assert.equal([...uses.all().topic], ['service']);
});

test('the transactional id of a producer that was cut off outlasts any number of tests, but not its own close', () => {
  const uses = connected('test');
  uses.update({ kind: 'used', connection: 'test', what: 'transactionalId', name: 'payer' });
  uses.loseBroker('test'.length, 0);
  for (let tests = 0; tests < 3; tests += 1) uses.forgetAbsent();
  assert.equal([...uses.all().transactionalId], ['payer']);
  uses.update({ kind: 'connected', connection: 'again', broker: 1, clientId: 'shared' });
  uses.update({ kind: 'used', connection: 'again', what: 'transactionalId', name: 'payer' });
  uses.update({ kind: 'closed', connection: 'again', by: 'client' });
  assert.equal([...uses.all().transactionalId], []);
});

test('a namesake keeps the group of a client that was cut off for one test, and its topic until a reset', () => {
  const uses = connected('namesake', 'test');
  uses.update({ kind: 'used', connection: 'test', what: 'group', name: 'readers' });
  uses.loseBroker('test'.length, 0);
  const afterClear = () => {
    uses.forgetAbsent();
    return [...uses.all().topic, ...uses.all().group];
  };
  assert.equal(afterClear(), ['namesake', 'test', 'readers']);
  assert.equal(afterClear(), ['namesake', 'test']);
  uses.noteReset();
  assert.equal(afterClear(), ['namesake']);
});

test.run();
