/**
 * Applies one generated history to two replicas. The first replays the log and is read after every operation, like a
 * busy leader. The second applies batches, is rarely read, and restores snapshots at random points.
 */
import { deepStrictEqual } from 'node:assert';
import { joinBytes } from '../../../src/consensus/state-machine/canonical-json.ts';
import { NotYet } from '../../../src/consensus/state-machine/state-machine.ts';
import { createMetadataMachine, type MetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import { listGroups } from '../../../src/metadata/groups/group-image.ts';
import { listTopicRecords } from '../../../src/metadata/image.ts';
import { ChangeRing } from '../../../src/metadata/watching/change-ring.ts';
import type { KeptChange } from '../../../src/metadata/watching/kept-change.ts';
import { createRandom } from '../../../src/base/random/random.ts';
import { encodeJson } from '../metadata-tester.ts';
import { createNewestMachine } from '../newest-machine.ts';
import { findViolations } from '../violations.ts';
import { Choices } from './choices.ts';
import { generateOperation, generateQueries } from './operations.ts';

export const HISTORY_LENGTH = 1_000;
/** A restored node has no history of changes, so the queries that use one must describe the whole state. */
const NO_HISTORY = new ChangeRing<KeptChange>({ maxChanges: 1, maxRecords: 1 }, () => 0, 0);

/** What the histories have reached, so that a generator without effect is noticed. */
export interface Coverage {
  /** The operations that have changed the state. */
  readonly operations: Set<string>;
  readonly queries: Set<string>;
  /** The types of the groups that were stable when a snapshot was restored. */
  readonly groups: Set<string>;
}

/** Throws at the first difference. */
export function compareReplicas(seed: number, coverage: Coverage): void {
  const random = createRandom(seed);
  const replayed = createNewestMachine();
  const choose = () => new Choices(replayed.image(), random);
  const replicas = { seed, coverage, choose, replayed, restored: createNewestMachine(), index: 0 };
  while (replicas.index < HISTORY_LENGTH) {
    applyBatch(replicas);
    if (choose().chance(0.92)) continue;
    compareStates(replicas);
    if (choose().chance(0.7)) restore(replicas);
    compareQueries(replicas);
  }
  compareStates(replicas);
}

interface Replicas {
  readonly seed: number;
  readonly coverage: Coverage;
  readonly choose: () => Choices;
  readonly replayed: MetadataMachine;
  restored: MetadataMachine;
  index: number;
}

function applyBatch(replicas: Replicas): void {
  const { replayed, restored, choose, coverage } = replicas;
  const changes = [];
  restored.begin();
  for (let left = choose().integer(1, 6); left > 0; left -= 1) {
    replicas.index += 1;
    const operation = generateOperation(choose());
    const command = encodeJson(operation);
    const before = replayed.image();
    replayed.begin();
    const result = replayed.apply(command, replicas);
    replayed.end();
    if (replayed.image() !== before) coverage.operations.add(operation.type);
    changes.push(...takeChanges(replayed));
    assertSame(replicas, `The result of ${operation.type}`, restored.apply(command, replicas), result);
  }
  restored.end();
  assertSame(replicas, 'The changes for watchers', takeChanges(restored), changes);
}

function compareStates(replicas: Replicas): void {
  const { replayed, restored } = replicas;
  const backdated = listTopicRecords(replayed.image()).filter(({ info }) => info.modifiedAt < info.createdAt);
  assertSame(replicas, 'The topics modified before their creation', backdated, []);
  assertSame(replicas, 'The violated invariants', findViolations(replayed.image(), replayed.indexes()), []);
  assertSame(replicas, 'The digest', restored.digest(), replayed.digest());
}

/** Restores into a running machine, as a follower does, or into a new one, as a restart does. */
function restore(replicas: Replicas): void {
  const { replayed, choose, coverage } = replicas;
  if (choose().chance()) replicas.restored = createMetadataMachine();
  replicas.restored.restore(joinBytes(replayed.capture().serialize()));
  for (const { group } of listGroups(replayed.image())) if (group.state === 'Stable') coverage.groups.add(group.type);
}

function compareQueries(replicas: Replicas): void {
  const { replayed, restored, choose, coverage } = replicas;
  for (const machine of [replayed, restored]) machine.lookBackThrough(NO_HISTORY);
  for (const query of generateQueries(choose())) {
    const result = replayed.query(query);
    if (!(result instanceof NotYet) && 'value' in result) coverage.queries.add(query.type);
    assertSame(replicas, `The query ${query.type}`, restored.query(query), result);
  }
}

/** Settings have no events, but brokers receive their changes. */
function takeChanges(machine: MetadataMachine) {
  return machine.takeChanges().map(({ index, events, records }) => ({
    index,
    events,
    settings: records.filter(({ kind }) => kind === 'settings'),
  }));
}

function assertSame({ seed, index }: Replicas, subject: string, actual: unknown, expected: unknown): void {
  try {
    deepStrictEqual(actual, expected);
  } catch (error) {
    throw new Error(`${subject} (seed ${seed}, index ${index}): ${(error as Error).message}`, { cause: error });
  }
}
