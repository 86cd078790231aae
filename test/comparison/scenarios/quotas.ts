/** AlterClientQuotas and DescribeClientQuotas for users, client ids and addresses. */
import * as fc from 'fast-check';
import { alterClientQuotas, describeClientQuotas } from '../../../src/kafka/protocol/schemas/quotas.ts';
import { defineScenario, mostly, operation, versionOf } from '../scenario.ts';

const entityType = mostly(fc.constantFrom('user', 'client-id'), 'ip', 'ip', 'unknown', '');
const entityName = mostly(fc.constantFrom('@a', '@a', '@b', null), '');
/** Kafka would look up the name of a host. */
const part = fc
  .record({ entityType, entityName })
  .map((each) => (each.entityType === 'ip' && each.entityName !== null ? { ...each, entityName: '127.0.0.9' } : each));

const KEYS = ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage', 'controller_mutation_rate'];
const change = fc.record({
  key: mostly(fc.constantFrom(...KEYS), 'connection_creation_rate', 'unknown', 'Not A Key'),
  value: mostly(fc.constantFrom(1e6, 2e6, 3e9), 0, -1, 0.5, 1e19),
  remove: fc.constantFrom(false, false, false, true),
});
const entry = fc.record({
  entity: fc.oneof(
    {
      weight: 12,
      arbitrary: fc.uniqueArray(part, { minLength: 1, maxLength: 2, selector: (each) => each.entityType }),
    },
    fc.array(part, { maxLength: 2 }),
  ),
  ops: fc.array(change, { maxLength: 2 }),
});
const alterations = fc.tuple(
  versionOf(alterClientQuotas),
  fc.array(entry, { maxLength: 2 }),
  mostly(fc.constant(false), true),
);

const alter = operation(5, alterations, (clients, [version, entries, onlyValidates]) => {
  // A quota without a name of this run would apply to other runs.
  const isShared = entries.some(({ entity }) => {
    return ![...new Map(entity.map((each) => [each.entityType, each.entityName])).values()].join().includes('@');
  });
  return clients.ask(alterClientQuotas, version, { entries, validateOnly: onlyValidates || isShared });
});

const component = fc
  .tuple(part, fc.constantFrom(true, false), mostly(fc.constant(null), 0, 1, 2, 3))
  .map(([each, isExact, wrongType]) => {
    const match = isExact ? each.entityName : null;
    const matchType = isExact ? Number(match === null) : 2;
    return { entityType: each.entityType, matchType: wrongType ?? matchType, match };
  });
const filters = fc.tuple(versionOf(describeClientQuotas), fc.array(component, { maxLength: 2 }), fc.boolean());

const describe = operation(6, filters, (clients, [version, components, strict]) =>
  clients.ask(describeClientQuotas, version, { components, strict }, { broker: 2 }),
);

const removeAll = operation(0, fc.constant(null), async (clients) => {
  const all = (await clients.ask(describeClientQuotas, 1, { components: [], strict: false }))?.entries ?? [];
  const entries = all
    .filter(({ entity }) => entity.some((each) => each.entityName?.includes('@')))
    .map(({ entity, values }) => ({ entity, ops: values.map((each) => ({ ...each, remove: true })) }));
  await clients.look(alterClientQuotas, 1, { entries, validateOnly: false });
});

export const scenarios = [
  defineScenario({
    name: 'quotas',
    state: () => null,
    operations: { alter, describe, removeAll },
    opening: ['alter', 'alter'],
    closing: ['removeAll'],
    length: [4, 14],
    share: 3,
    recordedSeeds: 8,
  }),
];
