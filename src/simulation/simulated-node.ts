/**
 * The state of one simulated node, whether it runs or not: the production core, its disk and state machine, and the
 * faults prepared for it.
 */
import type { PlacedConfiguration } from '../consensus/raft/configuration.js';
import type { Configuration, Input, Member, TimerName, Leadership, SnapshotWrite } from '../consensus/raft/messages.js';
import type { Progress } from '../consensus/raft/progress.js';
import type { RaftState } from '../consensus/raft/state.js';
import type { TurnEffect } from '../consensus/raft/turn.js';
import type { ReadQueue } from '../consensus/state-machine/read-queue.js';
import { createAlarms, type Alarm } from './alarms.js';
import { createDisk, type Disk } from './disk/disk.js';
import type { FaultKind } from './faults.js';
import { emptySnapshot, type Machine } from './machine.js';
import { createFiles, type NodeFiles } from './disk/node-files.js';
import type { Plan } from './plan.js';

/** What the checks remember of a node's current incarnation. */
export interface Watch {
  term: number;
  commitIndex: number;
  /** The term in which it led when its turn began. */
  leaderTerm: number | null;
  /** The last term for which its election was checked. */
  knownLeaderTerm: number;
  /** The configurations on disk, synced or not. */
  configurations: PlacedConfiguration[];
  configurationBefore: Configuration;
  /** The configuration in force and the written one that were last found equal. */
  checked: { readonly inForce?: Configuration | undefined; readonly written?: Configuration | undefined };
  /** For a leader, by peer: the last acknowledged index in its term. */
  matches: Map<Progress, number>;
}

/** See `own-time.ts`. */
interface OwnTime {
  tickedAtMs: number;
  awakeMs: number;
}

export interface SimulatedNode {
  readonly position: number;
  member: Member;
  /** What its files must contain. */
  disk: Disk;
  files: NodeFiles;
  machine: Machine;
  /** Null while it is down. */
  state: RaftState | null;
  instanceId: number;
  inbox: Input[];
  turn: Generator<TurnEffect, void, void> | null;
  paused: boolean;
  readonly alarms: Map<TimerName, Alarm>;
  readonly clockRate: number;
  readonly ownTime: OwnTime;
  leadership: Leadership | null;
  /** Requests to its controller wait here. Null if the node has no controller, or is down. */
  readQueue: ReadQueue | null;
  /** How often the controller's wake-up was set. Only the latest one counts. */
  wakeUps: number;
  incoming: SnapshotWrite[];
  snapshotPending: boolean;
  /** Faults prepared for the next opportunity. */
  crashAt: FaultKind | null;
  /** A storage failure that strikes at the node's next write. */
  storageFails: 'failedSync' | 'diskFull' | null;
  /** Whether the node's files lack data that was safe, or contain a flipped bit. */
  rotten: boolean;
  restoreFails: boolean;
  slowFactor: number;
  /** Set when the faults have ended for this node. */
  isHealed: boolean;
  storeStalled: boolean;
  watch: Watch;
}

export interface NewNode {
  readonly position: number;
  readonly configuration: Configuration;
  readonly clockRate: number;
  /** An empty state machine. */
  readonly machine: Machine;
  readonly plan: Plan;
}

export function createNode({ position, configuration, clockRate, machine, plan }: NewNode): SimulatedNode {
  const file = emptySnapshot(configuration);
  const member = { id: position + 1, incarnation: 'a' };
  return {
    position,
    member,
    disk: createDisk(file),
    files: createFiles(member, plan),
    machine,
    state: null,
    instanceId: 0,
    inbox: [],
    turn: null,
    paused: false,
    alarms: createAlarms(),
    clockRate,
    ownTime: { tickedAtMs: 0, awakeMs: 0 },
    leadership: null,
    readQueue: null,
    wakeUps: 0,
    incoming: [],
    snapshotPending: false,
    crashAt: null,
    storageFails: null,
    rotten: false,
    restoreFails: false,
    slowFactor: 1,
    isHealed: false,
    storeStalled: false,
    watch: {
      term: 0,
      commitIndex: 0,
      leaderTerm: null,
      knownLeaderTerm: 0,
      configurations: [],
      configurationBefore: configuration,
      checked: {},
      matches: new Map(),
    },
  };
}
