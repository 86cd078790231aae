/**
 * All parameters of one seed, each chosen at random (swarm testing): which faults can occur and how often, the speed of
 * the network and the disks, and the limits of the core. When some faults are absent from a seed, others get further.
 */
import { drawChance, drawFraction, drawInteger, type Random } from '../base/random/random.ts';
import type { RaftLimits } from '../consensus/raft/limits.ts';
import type { FileDurability } from '../consensus/storage/storage.ts';
import { DEFAULT_POLICIES, type NodePolicies } from '../consensus/node/policies.ts';

export interface Plan {
  readonly nodes: number;
  /** How many nodes are members of the first configuration. The others join later, if at all. */
  readonly voters: number;
  readonly electionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  /** Network faults and delays, for each message. */
  readonly minimumDelayMs: number;
  readonly meanDelayMs: number;
  readonly dropRate: number;
  readonly duplicateRate: number;
  readonly reorderRate: number;
  readonly reorderDelayMs: number;
  /** Whether the other nodes are notified of a peer's death and return. */
  readonly notifiesPeers: boolean;
  readonly syncMs: number;
  readonly durability: FileDurability;
  readonly segmentBytes: number;
  /** How much one node's clock may be faster or slower than the others', as a fraction. */
  readonly clockSkew: number;
  /** The average time between two actions of the nemesis. */
  readonly nemesisIntervalMs: number;
  /** The relative weights of the nemesis's actions. */
  readonly nemesisWeights: Readonly<Record<NemesisAction, number>>;
  readonly faultLengthMs: number;
  /** How often a leader fails at the moment when a partition heals. */
  readonly healRate: number;
  /** Clients. */
  readonly proposalIntervalMs: number;
  readonly maxProposalEntries: number;
  /** How often a client repeats an operation instead of sending a new one. */
  readonly retryRate: number;
  readonly readIntervalMs: number;
  /** The operator: how often it acts, and how often it only transfers leadership. */
  readonly adminIntervalMs: number;
  readonly transferRate: number;
  readonly snapshotEntries: number;
  /** The session timeout of brokers, if there are any. */
  readonly brokerSessionTimeoutMs: number;
  readonly pullBytes: number;
  readonly limits: RaftLimits;
  /** When the faults end: after this many committed entries, or this many events. */
  readonly committedEntries: number;
  readonly maxEvents: number;
  readonly policies: NodePolicies;
  /** How often a client marks its proposal as deferrable. */
  readonly deferrableRate: number;
}

/**
 * A broker's session lasts this many election time-outs. An election is over within one session, and a run has many
 * sessions.
 */
const SESSION_TIMEOUTS = 4;

/** The range from which the number of nodes is drawn. */
export interface NodeRange {
  readonly from: number;
  readonly to: number;
}

export const NEMESIS_ACTIONS = [
  'crash',
  'crashAtEffect',
  'crashAll',
  'partition',
  'isolate',
  'oneWay',
  'pause',
  'slowDisk',
  'failStorage',
  'stallStore',
  'failRestore',
  'campaign',
  'wipe',
  'rot',
  'olderCopy',
  'stall',
  'clockJump',
  'oldMessages',
  'snapshot',
] as const;
export type NemesisAction = (typeof NEMESIS_ACTIONS)[number];

/** Every plan has at least one of these actions, so that faults can occur even in a single-node cluster. */
const PROCESS_ACTIONS: readonly NemesisAction[] = ['crash', 'crashAtEffect', 'pause'];

export function drawPlan(random: Random, nodes: NodeRange, meanEvents: number): Plan {
  const nodeCount = drawInteger(random, nodes.from, nodes.to + 1);
  const electionTimeoutMs = drawInteger(random, 100, 400);
  const churn = drawChance(random, 0.4);
  // In a short run events follow each other closely. A long run also has pauses.
  const pace = Math.min(4, Math.max(1, meanEvents / 9_000));
  return {
    nodes: nodeCount,
    voters: churn ? drawInteger(random, Math.ceil(nodeCount / 2), nodeCount + 1) : nodeCount,
    electionTimeoutMs,
    heartbeatIntervalMs: electionTimeoutMs / drawInteger(random, 3, 6 + 3 * pace),
    ...drawNetwork(random, electionTimeoutMs),
    syncMs: drawChance(random, 0.2) ? 0 : 0.05 + drawFraction(random) ** 3 * 20,
    durability: drawChance(random, 0.2) ? 'os' : 'fsync',
    segmentBytes: drawInteger(random, 512, 3072),
    clockSkew: drawChance(random, 0.5) ? 0 : drawFraction(random) * 0.3,
    nemesisIntervalMs: electionTimeoutMs * pace * (0.2 + drawFraction(random) * 3),
    nemesisWeights: drawNemesis(random, churn),
    faultLengthMs: electionTimeoutMs * (0.2 + drawFraction(random) * 7),
    healRate: drawFraction(random),
    proposalIntervalMs: pace ** 2 * (5 + drawFraction(random) * 60),
    maxProposalEntries: drawInteger(random, 1, 5),
    retryRate: drawChance(random, 0.5) ? 0 : drawFraction(random) * 0.5,
    readIntervalMs: drawChance(random, 0.2) ? 0 : pace ** 2 * (5 + drawFraction(random) * 60),
    adminIntervalMs: electionTimeoutMs * pace * (0.3 + drawFraction(random) * 5),
    transferRate: churn ? 0.3 : 1,
    snapshotEntries: drawChance(random, 0.15) ? Number.POSITIVE_INFINITY : Math.floor(8 * 40 ** drawFraction(random)),
    brokerSessionTimeoutMs: SESSION_TIMEOUTS * electionTimeoutMs,
    pullBytes: drawChance(random, 0.5) ? 1 << 20 : drawInteger(random, 20, 600),
    limits: drawLimits(random),
    committedEntries: drawInteger(random, 200, 1000),
    maxEvents: drawInteger(random, meanEvents * 0.2, meanEvents * 1.8),
    policies: drawPolicies(random),
    deferrableRate: drawChance(random, 0.5) ? 0 : drawFraction(random),
  };
}

/** Each policy is off in half of the seeds. Its threshold is low, so that a short run crosses it often. */
function drawPolicies(random: Random): NodePolicies {
  const { quiescesAfterHeartbeats, deferMs, collectMs } = DEFAULT_POLICIES;
  const never = Number.POSITIVE_INFINITY;
  return {
    quiescesAfterHeartbeats: drawChance(random, 0.5) ? never : drawInteger(random, 2, quiescesAfterHeartbeats + 1),
    busyAfterTurns: drawChance(random, 0.5) ? never : drawInteger(random, 0, 4),
    deferMs,
    collectMs: drawChance(random, 0.5) ? 0 : collectMs,
  };
}

function drawNetwork(
  random: Random,
  electionTimeoutMs: number,
): Pick<
  Plan,
  'minimumDelayMs' | 'meanDelayMs' | 'dropRate' | 'duplicateRate' | 'reorderRate' | 'reorderDelayMs' | 'notifiesPeers'
> {
  return {
    minimumDelayMs: drawFraction(random) * 2,
    meanDelayMs: 0.1 + drawFraction(random) ** 3 * electionTimeoutMs * 0.15,
    dropRate: drawChance(random, 0.5) ? 0 : drawFraction(random) ** 2 * 0.2,
    duplicateRate: drawChance(random, 0.5) ? 0 : drawFraction(random) ** 2 * 0.3,
    reorderRate: drawChance(random, 0.5) ? 0 : drawFraction(random) ** 2 * 0.5,
    reorderDelayMs: drawFraction(random) * electionTimeoutMs * 2,
    notifiesPeers: drawChance(random, 0.5),
  };
}

function drawNemesis(random: Random, churn: boolean): Record<NemesisAction, number> {
  const weights = {} as Record<NemesisAction, number>;
  for (const action of NEMESIS_ACTIONS) weights[action] = drawChance(random, 0.5) ? drawFraction(random) : 0;
  const certain = PROCESS_ACTIONS[drawInteger(random, 0, PROCESS_ACTIONS.length)] ?? 'crash';
  weights[certain] = 0.2 + drawFraction(random);
  weights.crashAll *= 0.3;
  if (!churn) weights.wipe = 0;
  if (!churn) weights.rot = 0;
  if (!churn) weights.olderCopy = 0;
  return weights;
}

function drawLimits(random: Random): RaftLimits {
  return {
    maxAppendBytes: drawInteger(random, 16, 2000),
    maxInflightAppends: drawInteger(random, 1, 17),
    maxInflightBytes: drawInteger(random, 100, 8000),
    snapshotChunkBytes: drawInteger(random, 64, 2000),
    trailingEntries: drawInteger(random, 0, 20),
    maxRetainedBytes: drawInteger(random, 0, 4000),
    promotionLagEntries: drawInteger(random, 0, 20),
    maxWaitingReads: drawInteger(random, 2, 100),
    maxForwardedReadGroups: drawInteger(random, 1, 17),
    maxElectionSoonAttempts: drawInteger(random, 1, 7),
    maxUnappliedBytes: drawInteger(random, 200, 8000),
  };
}
