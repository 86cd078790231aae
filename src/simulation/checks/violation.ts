/**
 * The names of all properties that must hold, and the error of a check that fails, with the facts that prove it. The
 * number of checks is counted, since a check that never runs finds nothing.
 */
import { withUserFrames } from '../../base/errors/user-frames.ts';

export const INVARIANTS = [
  // Consensus.
  'election safety',
  'election quorum',
  'one vote a term',
  'leader append-only',
  'leader completeness',
  'log matching',
  'state machine safety',
  'committed on a quorum',
  'committed in the term',
  'committed entry lost',
  'persist before send',
  'monotone',
  'order of indexes',
  'true acknowledgements',
  'removed leader',
  'one membership change',
  'configuration of the log',
  'recovery',
  // Responses to clients.
  'linearizable read',
  'exactly once',
  'acknowledged is committed',
  'honest answer',
  'result reaches its client',
  // The policies of a node.
  'quiescence',
  'bounded delay',
  'read sees deferred write',
  // State machines.
  'equal answers',
  'equal states',
  'snapshot and tail equal full replay',
  // The metadata.
  'leader in the ISR',
  'ISR of the replicas',
  'offline replicas of the replicas',
  'replicas on fenced brokers are offline',
  'reassigned replicas of the replicas',
  'leader epoch only grows',
  'partition epoch grows with each change',
  'broker epoch only grows',
  'replicas are registered brokers',
  'partition count of the topic',
  'topic and partitions agree',
  'broker is found by its id',
  'indexes fit the image',
  'groups are sound',
  'generation only grows',
  'fenced member commits nothing',
  'version only grows',
  'sessions of brokers',
  // The logs of brokers.
  'one writer a leader epoch',
  'epochs of a log only grow',
  'committed by enough replicas',
  'committed message stays',
  'equal logs below the high watermark',
  'acknowledged message is committed',
  'read message stays',
  'end never goes back',
  'batches once and in order',
  'transactions are whole',
  'outcome is committed before it is read',
  'last message of a key stays',
  'deleted key stays deleted',
  'no log outlives its topic',
  'healthy follower stays in sync',
  'high watermark survives a restart',
  'consumer keeps its position',
  'deleted on all replicas',
  'correlation id of one incarnation',
  'liveness of brokers',
  'fetched offset is current',
  // Share groups.
  'one holder of a message',
  'accepted message stays accepted',
  'shared message is not lost',
  // The test helpers.
  'later message is young',
  'earlier message is aged',
  'helpers take only what they may',
  'cleared message is gone',
  // The end of a run.
  'liveness of a majority',
  'liveness',
] as const;

export type Invariant = (typeof INVARIANTS)[number];
/**
 * `assertion`: an assertion in the tested code failed. The next four apply only to a user's state
 * machine. `invariant: …` and `postcondition: …`: checks that a user added.
 */
export type Check =
  | Invariant
  | 'assertion'
  | 'equal query results'
  | 'upgrade'
  | 'unexpected error'
  | 'declared result'
  | 'stuck timer'
  | `${'invariant' | 'postcondition'}: ${string}`;
export type CheckCounts = Record<Invariant, number>;

export class Violation extends Error {
  override readonly name = 'Violation';
  readonly check: Check;

  constructor(check: Check, message: string) {
    super(`${check}: ${message}`);
    this.check = check;
  }
}

export interface SimulationFailure {
  /** The property that was violated. */
  readonly check: Check;
  readonly message: string;
}

export function describeFailure(error: unknown): SimulationFailure {
  if (error instanceof Violation) return { check: error.check, message: error.message };
  // The exactly-once layer wraps whatever is thrown while an entry is applied.
  if (error instanceof Error && error.cause instanceof Violation) return describeFailure(error.cause);
  if (error instanceof Error) return { check: 'assertion', message: withUserFrames(error).stack ?? error.message };
  return { check: 'assertion', message: String(error) };
}

/** The counts of the running simulation. Simulations run one after another. */
let counts = noCounts();

export function noCounts(): CheckCounts {
  return Object.fromEntries(INVARIANTS.map((check) => [check, 0])) as CheckCounts;
}

/** Starts new counts, which are updated until the next call. */
export function startCountingChecks(): CheckCounts {
  counts = noCounts();
  return counts;
}

export function demand(condition: boolean, check: Invariant, describe: () => string): asserts condition {
  counts[check] += 1;
  if (!condition) throw new Violation(check, describe());
}

/** Counts a check and returns its result, for paths on which even creating a closure would be too slow. */
export function holds(condition: boolean, check: Invariant): boolean {
  counts[check] += 1;
  return condition;
}
