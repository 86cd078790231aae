/** The dump of a definition, whose state may hold more than JSON can. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import bank from '../support/machines/bank-machine.ts';
import { withCluster } from '../support/clusters.ts';

const test = suite('the dump of a definition');
const stateMachine = new URL('../support/machines/bank-machine.ts', import.meta.url);

test('JSON of a dump leaves the value out, but a copy of the dump never loses it in silence', () =>
  withCluster('bigint', { stateMachine, nodes: 1 }, async (cluster) => {
    await cluster.client(bank).note({ amount: 1n });
    const dump = await cluster.node(1).dump();
    assert.equal(Object.keys(JSON.parse(JSON.stringify(dump)) as object), ['appliedIndex', 'stateHash', 'state']);
    const copy = { ...dump };
    assert.equal(structuredClone(copy).value, { balances: new Map(), notes: [{ amount: 1n }] });
    assert.throws(() => JSON.stringify(copy), /BigInt/);
    assert.match(
      JSON.stringify(copy, (_, value: unknown) => (value === 1n ? 'one' : value)),
      '"amount":"one"',
    );
  }));

test.run();
