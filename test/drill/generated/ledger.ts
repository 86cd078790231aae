/** What the generated clients and their test know of one run. Nothing here comes from the brokers' record. */

export interface Entry {
  readonly topic: string;
  readonly partition: number;
  /** Of a write: -1 unless it was acknowledged. */
  readonly offset: number;
  readonly key?: string;
  readonly value?: string;
}

/** The brokers have acted on it between these two times, which are in Unix ms. */
export interface Interval {
  readonly began: number;
  ended: number;
}

/** One request of a client, or one call of the test, whose client is `the test`. */
export interface Act extends Interval {
  /** The method of kafkajs's broker, such as `produce`, the helper, or `connect` and `disconnect`. */
  readonly name: string;
  readonly client: string;
  /** That of the consumer. */
  readonly group: string | null;
  /** The messages of a write, the offsets of a commit, or the positions of a fetch. */
  entries: readonly Entry[];
  /** The messages that it has received. */
  got: readonly Entry[];
  readonly topics: readonly string[];
  /** Kafka's name, or `NO_RESPONSE`. */
  error: string | null;
}

export const TEST = 'the test';
export const DRILL = 'the drill';
export const NO_RESPONSE = 'no response';

/** kafkajs has the former names of these errors. */
const RENAMED: Record<string, string> = {
  NOT_LEADER_FOR_PARTITION: 'NOT_LEADER_OR_FOLLOWER',
  NOT_COORDINATOR_FOR_GROUP: 'NOT_COORDINATOR',
  GROUP_LOAD_IN_PROGRESS: 'COORDINATOR_LOAD_IN_PROGRESS',
  GROUP_COORDINATOR_NOT_AVAILABLE: 'COORDINATOR_NOT_AVAILABLE',
};

export class Ledger {
  readonly acts: Act[] = [];
  /** The duties that the service has taken on, and will still try to fulfil. */
  readonly owed = new Set<string>();
  /** Those that it has given up, and those for which it has written a dead letter. */
  readonly dropped = new Set<string>();
  readonly diverted = new Set<string>();
  /** The service has ended itself after an error. */
  hasStopped = false;
  refusedLookups = 0;
  /** What the topics have once all clients have ended. */
  stored: readonly Entry[] = [];

  /** `outcome` says what the result adds to the act. */
  async note<Result>(
    known: Pick<Act, 'name' | 'client'> & Partial<Act>,
    work: () => Promise<Result>,
    outcome?: (result: Result) => Partial<Act>,
  ): Promise<Result> {
    const blank = { group: null, entries: [], got: [], topics: [], error: null };
    const act: Act = { ...blank, ...known, began: Date.now(), ended: Infinity };
    this.acts.push(act);
    try {
      const result = await work();
      Object.assign(act, outcome?.(result));
      return result;
    } catch (error) {
      const { type = NO_RESPONSE } = error as { type?: string };
      act.error = RENAMED[type] ?? type;
      throw error;
    } finally {
      act.ended = Date.now();
    }
  }

  all(name: string, wanted: Partial<Pick<Act, 'client' | 'group' | 'error'>> = {}): Act[] {
    const fits = (act: Act) => Object.entries(wanted).every(([field, value]) => act[field as keyof Act] === value);
    return this.acts.filter((act) => act.name === name && fits(act));
  }

  in(topic: string): Entry[] {
    return this.stored.filter((entry) => entry.topic === topic);
  }

  /** The orders that the test has sent. */
  get sent(): Entry[] {
    return this.all('produce', { client: TEST }).flatMap(({ entries }) => entries);
  }

  /** Once all clients have ended: the orders that the test has not sent were planted, at some time of the run. */
  notePlanted(): void {
    const entries = this.in('orders').filter((order) => !this.sent.some(at(order)));
    const act = { name: 'produce', client: DRILL, group: null, got: [], topics: ['orders'], error: null };
    if (entries.length > 0) this.acts.push({ ...act, entries, began: 0, ended: Infinity });
  }

  /** Whether the last commit for its partition that was confirmed by that time lies past the message. */
  isCommitted(group: string, message: Entry, by = Date.now()): boolean {
    const commits = this.all('offsetCommit', { group, error: null }).filter(({ ended }) => ended <= by);
    return isPast(commits.flatMap(({ entries }) => entries).findLast(beside(message)), message);
  }

  /** How often the group has received the message. */
  deliveries(group: string, message: Entry): number {
    return this.all('fetch', { group }).filter(({ got }) => got.some(at(message))).length;
  }
}

export const beside = (one: Entry) => (other: Entry) => one.topic === other.topic && one.partition === other.partition;
export const at = (one: Entry) => (other: Entry) => beside(one)(other) && one.offset === other.offset;

export function isPast(position: Entry | undefined, message: Entry): boolean {
  return position !== undefined && beside(message)(position) && position.offset > message.offset;
}
