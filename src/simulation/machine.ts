/**
 * A simulated node's state machine: the workload's own one inside the production exactly-once layer, with a running
 * digest of the applied entries. Calls of the inner machine are observed, to detect any operation that runs twice.
 */
import { must } from '../base/errors/assert.ts';
import { userFramesOf } from '../base/errors/user-frames.ts';
import { EntryKind, payloadAt, sliceRun, type EntryRun } from '../consensus/raft/entries.ts';
import type { Configuration } from '../consensus/raft/messages.ts';
import { canonicalJson, joinBytes } from '../consensus/state-machine/canonical-json.ts';
import { openUnaddressed, type Result } from '../consensus/state-machine/envelope.ts';
import { createReplicatedState, type ReplicatedState } from '../consensus/state-machine/exactly-once.ts';
import { toJson } from '../consensus/state-machine/plain-data.ts';
import { findMachinePart } from '../consensus/state-machine/replicated-snapshot.ts';
import { atIndex, type HostedStateMachine } from '../consensus/state-machine/state-machine.ts';
import { demand } from './checks/violation.ts';
import { digestBytes, digestText, digestValue, extendDigest } from './digest.ts';
import type { SnapshotFile } from './disk/disk.ts';
import type { Plan } from './plan.ts';
import { readCommand } from './proposal.ts';
import type { Workload, WorkloadMachine } from './workloads/workload.ts';

export interface Machine {
  readonly replicated: ReplicatedState;
  readonly inner: WorkloadMachine;
  /** The keys that recent batches have changed, for which parked reads may wait. The reader empties the set. */
  readonly changedKeys: Set<string>;
  appliedIndex: number;
}

/** The results that all machines must agree on. Collected for the whole cluster, across restarts. */
export interface Outcomes {
  /** By operation: the index at which it ran. */
  readonly executions: Map<number, number>;
  /** A digest of each entry's result, by index. */
  readonly answers: Map<number, number>;
  /** By index, for some indexes: the digest of the whole state and of its snapshot. */
  readonly states: Map<number, string>;
  readonly snapshots: Map<number, number>;
}

/**
 * Whole states are compared at multiples of this index, where every machine stops. Snapshots are compared at any index.
 */
const COMPARED_EVERY = 32;

export function createOutcomes(): Outcomes {
  return { executions: new Map(), answers: new Map(), states: new Map(), snapshots: new Map() };
}

export interface MachineOptions {
  readonly workload: Workload;
  readonly plan: Plan;
  readonly outcomes: Outcomes;
}

/** Creates a machine from the bytes of a snapshot alone. */
export function createMachine({ workload, plan, outcomes }: MachineOptions, snapshot: SnapshotFile): Machine {
  const { description } = snapshot;
  const inner = workload.createMachine(plan);
  const changedKeys = new Set<string>();
  const replicated = createReplicatedState(watched(inner.hosted, outcomes, changedKeys), description.configuration);
  const machine: Machine = { replicated, inner, changedKeys, appliedIndex: 0 };
  restoreSnapshot(machine, snapshot);
  return machine;
}

/** As on a thread, a snapshot is restored into the running machine, unless that has already applied as much. */
export function restoreSnapshot(machine: Machine, { description, bytes }: SnapshotFile): void {
  if (description.index <= machine.appliedIndex) return;
  let reason = '';
  const restored = machine.replicated.restore(bytes, description, (error) => {
    reason = [`. ${error.message}`, ...userFramesOf(error.cause)].join('\n');
  });
  demand(
    restored,
    'snapshot and tail equal full replay',
    () => `the snapshot at ${description.index} is refused${reason}`,
  );
  machine.appliedIndex = description.index;
  machine.inner.restored();
  compareQueries(machine);
}

/** Runs commands without their numbers, and requires that each operation runs only once. */
function watched(hosted: HostedStateMachine, { executions }: Outcomes, changedKeys: Set<string>): HostedStateMachine {
  return {
    begin: () => hosted.begin(),
    end() {
      hosted.end();
      for (const key of hosted.changedKeys?.() ?? []) changedKeys.add(key);
    },
    apply(command, context) {
      const { operation, bytes } = readCommand(command);
      const known = executions.get(operation);
      demand(
        known === undefined || known === context.index,
        'exactly once',
        () => `operation ${operation} is executed at ${known} and at ${context.index}`,
      );
      if (known === undefined) executions.set(operation, context.index);
      return hosted.apply(bytes, context);
    },
    query: (request) => hosted.query(request),
    capture: () => hosted.capture(),
    restore: (snapshot) => hosted.restore(snapshot),
    dump: () => hosted.dump(),
    digest: () => hosted.digest(),
  };
}

/** Applies a run in parts, which end where states are compared. */
export function applyRun(machine: Machine, run: EntryRun, outcomes: Outcomes): Result[] {
  const end = run.firstIndex + run.count - 1;
  const results: Result[] = [];
  for (let from = run.firstIndex; from <= end;) {
    const to = Math.min(end, Math.ceil(from / COMPARED_EVERY) * COMPARED_EVERY);
    results.push(...applyPart(machine, sliceRun(run, from, to), outcomes));
    from = to + 1;
  }
  return results;
}

function applyPart(machine: Machine, run: EntryRun, outcomes: Outcomes): Result[] {
  // A thread gets its own copy of the entries, which its state machine may keep or change.
  const results = machine.replicated.applyRuns([{ ...run, data: new Uint8Array(run.data) }]);
  machine.appliedIndex = machine.replicated.appliedIndex;
  if (machine.inner.mayDiffer === true) return results;
  let answered = 0;
  for (let position = 0; position < run.count; position += 1) {
    const payload = payloadAt(run, position);
    if (payload[0] !== EntryKind.application || openUnaddressed(payload) !== null) continue;
    compareResults(outcomes, run.firstIndex + position, must(results[answered], 'an answer'));
    answered += 1;
  }
  atIndex(machine.appliedIndex, () => machine.inner.check());
  if (machine.appliedIndex % COMPARED_EVERY === 0) compareStates(machine, outcomes);
  return results;
}

function compareResults({ answers }: Outcomes, index: number, result: Result): void {
  const digest = digestValue(result);
  const expected = answers.get(index);
  if (expected === undefined) answers.set(index, digest);
  demand(
    expected === undefined || expected === digest,
    'equal answers',
    () =>
      `the entry at log index ${index} has the result ${describeResult(result)}, but had a different result on another node or before a restart`,
  );
}

function describeResult({ result, refusal }: Result): string {
  return refusal ?? canonicalJson(toJson(result));
}

function compareQueries({ inner, appliedIndex }: Machine): void {
  atIndex(appliedIndex, () => inner.compareQueries?.(appliedIndex));
}

export function compareStates(machine: Machine, { states }: Outcomes): void {
  const { replicated, appliedIndex, inner } = machine;
  if (inner.mayDiffer === true) return;
  compareQueries(machine);
  const digest = replicated.digest();
  const expected = states.get(appliedIndex);
  if (expected === undefined) states.set(appliedIndex, digest);
  demand(
    expected === undefined || expected === digest,
    'equal states',
    () => `the state at ${appliedIndex} differs from another node's`,
  );
}

/** Takes a snapshot of the current state. Its queries are compared again wherever it is restored. */
export function captureSnapshot(machine: Machine, { snapshots }: Outcomes): SnapshotFile {
  compareQueries(machine);
  const { description, ...captured } = machine.replicated.capture();
  const bytes = joinBytes(captured.serialize());
  if (machine.inner.hasUnstableSnapshots === true || machine.inner.mayDiffer === true) return { description, bytes };
  // Equal results may have their fields in different orders, which a snapshot keeps, but the state's digest ignores.
  const digest = extendDigest(digestBytes(machinePartOf(bytes)), digestText(machine.replicated.digest()));
  const expected = snapshots.get(description.index);
  if (expected === undefined) snapshots.set(description.index, digest);
  demand(
    expected === undefined || expected === digest,
    'equal states',
    () => `the snapshot at ${description.index} differs from another node's`,
  );
  return { description, bytes };
}

function machinePartOf(snapshot: Uint8Array): Uint8Array {
  const read = (offset: number, length: number): Uint8Array => snapshot.subarray(offset, offset + length);
  const { offset, length } = findMachinePart({ contentBytes: snapshot.length, read });
  return read(offset, length);
}

/** The snapshot at index 0, from which a node starts for the first time. */
export function emptySnapshot(configuration: Configuration): SnapshotFile {
  return { description: { index: 0, term: 0, configuration }, bytes: new Uint8Array(0) };
}
