/**
 * Quiescence: an idle cluster sends fewer heartbeats, since each one wakes a thread of every node and link. The nodes
 * agree on that without a dedicated message: followers wait longer for their leader after some idle heartbeats, and the
 * leader slows down only after twice as many.
 */
import type { Random } from '../../base/random/random.ts';
import { sameMember } from './configuration.ts';
import type { Input, Member, RaftMessage, TimerCommand, TimerName } from './messages.ts';
import { timerDelayMs, type TimerDurations } from './timers.ts';

const QUIESCED: TimerDurations = { electionTimeoutMs: 2_400, heartbeatIntervalMs: 800 };
export const FOLLOWER_QUIESCES_AFTER = 10;

/** Messages that do not end quiescence. Reads are among them, since their rounds need no timer. */
const QUIET: ReadonlySet<RaftMessage['kind']> = new Set(['heartbeatResponse', 'readIndexRequest', 'readIndexResponse']);

type StartTimer = Extract<TimerCommand, { action: 'start' }>;

export class Quiescence {
  readonly #defaults: TimerDurations;
  readonly #isQuiesced: TimerDurations;
  readonly #random: Random;
  readonly #followerQuiescesAfter: number;
  #isAllowed = true;
  #quietBeats = 0;
  /** Null: this node leads, or knows no leader yet. */
  #leader: Member | null = null;
  /** The running timers that were started while quiesced. */
  readonly #slow = new Map<TimerName, StartTimer>();

  constructor(defaults: TimerDurations, random: Random, followerQuiescesAfter = FOLLOWER_QUIESCES_AFTER) {
    this.#defaults = defaults;
    this.#isQuiesced = {
      electionTimeoutMs: Math.max(defaults.electionTimeoutMs, QUIESCED.electionTimeoutMs),
      heartbeatIntervalMs: Math.max(defaults.heartbeatIntervalMs, QUIESCED.heartbeatIntervalMs),
    };
    this.#random = random;
    this.#followerQuiescesAfter = followerQuiescesAfter;
  }

  /** Returns the timers to restart if the inputs end quiescence. Call it before the core processes the inputs. */
  onInputs(inputs: readonly Input[], term: number): readonly StartTimer[] {
    let ends = false;
    for (const input of inputs) {
      // A delayed heartbeat of an earlier leader must not make this node take itself for that leader's follower.
      if (input.kind === 'message' && input.message.kind === 'heartbeat' && input.message.term < term) continue;
      if (input.kind === 'timer') this.#slow.delete(input.timer);
      if (this.#isBeat(input)) this.#quietBeats += 1;
      else ends ||= this.#endsQuiescence(input);
    }
    return ends ? this.#unquiesce() : [];
  }

  /**
   * Enables or disables quiescence, and returns the timers to restart. Every node counts its idle heartbeats from zero,
   * since a node that was paused or cut off has missed some.
   */
  allowQuiescence(isAllowed: boolean): readonly StartTimer[] {
    this.#isAllowed = isAllowed;
    return this.#unquiesce();
  }

  /** Returns the timer's duration, or null if it must be stopped. */
  delayMs(command: TimerCommand): number | null {
    this.#slow.delete(command.timer);
    if (command.action === 'stop') return null;
    const quiescesAfter = (this.#leader === null ? 2 : 1) * this.#followerQuiescesAfter;
    const quiesces = this.#isAllowed && this.#quietBeats >= quiescesAfter;
    if (quiesces) this.#slow.set(command.timer, command);
    return timerDelayMs(command, quiesces ? this.#isQuiesced : this.#defaults, this.#random);
  }

  #unquiesce(): readonly StartTimer[] {
    this.#quietBeats = 0;
    // Nearly every turn gets here, and even an empty Map allocates a new table when it is cleared.
    if (this.#slow.size === 0) return [];
    const timers = [...this.#slow.values()];
    this.#slow.clear();
    return timers;
  }

  #isBeat(input: Input): boolean {
    if (input.kind === 'timer' && input.timer === 'heartbeat') this.#leader = null;
    else if (input.kind === 'message' && input.message.kind === 'heartbeat') this.#leader = input.message.from;
    else return false;
    return true;
  }

  /**
   * Whether the input ends quiescence. An input that the leader does not see must not wake a follower, which would
   * mistake the slow heartbeats for silence. So pre-vote requests, which a cut-off member repeats, wake only the
   * leader.
   */
  #endsQuiescence(input: Input): boolean {
    const leads = this.#leader === null;
    switch (input.kind) {
      case 'propose':
      case 'changeMembership':
      case 'transferLeadership':
        return leads;
      case 'peerUp':
      case 'peerDown':
        return leads || sameMember(this.#leader, input.member);
      case 'campaign':
        return true;
      case 'timer':
        return input.timer === 'election';
      case 'message':
        return input.message.kind === 'requestPreVote' ? leads : !QUIET.has(input.message.kind);
      default:
        return false;
    }
  }
}
