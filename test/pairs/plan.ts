/** What a seed draws: a baseline, the clients that stay connected, and two tests. It fits every stage. */
import { createRandom, drawChance, drawInteger } from '../../src/base/random/random.ts';

/** The option of a wait for commits. Without it, the wait is the default one. */
export interface Exactness {
  readonly waitForCommits?: readonly string[];
}

/** The service reads the first three. All but `extra` are in the baseline. */
export const TOPICS = ['input', 'output', 'jobs', 'spare', 'extra'] as const;
export type Topic = (typeof TOPICS)[number];

export type ProducerName = 'plain' | 'idempotent' | 'transactional';
/** The copier is a group that copies `input` to `output`. The worker is a share group. The tail has no group. */
export type ReaderName = 'copier' | 'worker' | 'tail';

export interface ProducerPlan {
  readonly name: ProducerName;
  readonly clientId: string;
  /** Of a transactional producer. Default: its name. */
  readonly transactionalId?: string;
}

export interface ReaderPlan {
  readonly name: ReaderName;
  readonly clientId: string;
  readonly topic: Topic;
  readonly protocol: 'classic' | 'consumer';
  readonly startsAt: 'earliest' | 'latest';
}

export type Setting = 'user' | 'acl' | 'quota' | 'broker' | 'group' | 'schema';

interface Writing {
  readonly topic: Topic;
  readonly partition: number;
  readonly values: readonly string[];
}

export type Action =
  | ({
      readonly kind: 'send';
      readonly by: 'helper' | 'plain' | 'idempotent';
      readonly wait: 'group' | 'idle';
    } & Writing)
  | ({ readonly kind: 'transact'; readonly end: 'commit' | 'abort' | 'open' } & Writing)
  /** A transactional producer writes, and disconnects for good without ending its transaction. */
  | ({ readonly kind: 'abandon' } & Writing)
  | { readonly kind: 'hold'; readonly reader: ReaderName }
  | { readonly kind: 'visit' | 'commit'; readonly groupId: string }
  | { readonly kind: 'create' | 'recreate'; readonly topic: Topic; readonly partitions: number }
  | { readonly kind: 'delete' | 'grow' | 'empty'; readonly topic: Topic }
  | { readonly kind: 'alter'; readonly topic: Topic; readonly key: string; readonly value: string }
  | { readonly kind: 'moveLeader' | 'reassign'; readonly topic: Topic; readonly partition: number }
  | { readonly kind: 'set'; readonly setting: Setting; readonly variant: number }
  | { readonly kind: 'age'; readonly hours: number }
  | { readonly kind: 'kill' | 'pause' | 'loseData'; readonly broker: number }
  | { readonly kind: 'bounce'; readonly broker: number; readonly wipe: boolean }
  | { readonly kind: 'evict'; readonly groupId: string }
  | { readonly kind: 'disturb'; readonly fault: Fault }
  | { readonly kind: 'rest' | 'drain' | 'isolate' };

export interface Fault {
  readonly api: string;
  readonly error?: string;
  readonly disconnect?: boolean;
  readonly delayMs?: number;
  readonly count: number;
}

/** It keeps its number when others are removed. */
export type Numbered<Part> = Part & { readonly number: number };

export interface Plan {
  readonly seed: number;
  readonly between: 'clear' | 'reset';
  readonly brokers: number;
  /** Of every topic. */
  readonly replicas: number;
  /** The topics of the baseline. */
  readonly partitions: Readonly<Partial<Record<Topic, number>>>;
  /** Of the clears and the waits for idleness. Empty: the defaults. */
  readonly options: readonly Numbered<Required<Exactness>>[];
  /** Runs before the baseline is set. */
  readonly setUp: readonly Numbered<Action>[];
  readonly producers: readonly Numbered<ProducerPlan>[];
  readonly readers: readonly Numbered<ReaderPlan>[];
  readonly first: readonly Numbered<Action>[];
  /** Begins the second test, and so ends a transaction that the first has left open. */
  readonly handover: Extract<Action, { kind: 'transact' }>;
  readonly second: readonly Numbered<Action>[];
}

const SETTINGS: readonly Setting[] = ['user', 'acl', 'quota', 'broker', 'group', 'schema'];
const TOPIC_SETTINGS = [
  { key: 'retention.ms', value: '3600000' },
  { key: 'max.message.bytes', value: '50000' },
  { key: 'message.timestamp.type', value: 'LogAppendTime' },
];
/** Clients get over each of these. */
const FAULTS: readonly Omit<Fault, 'count'>[] = [
  { api: 'Produce', error: 'NOT_LEADER_OR_FOLLOWER' },
  { api: 'Produce', error: 'NOT_ENOUGH_REPLICAS_AFTER_APPEND' },
  { api: 'Produce', disconnect: true },
  { api: 'Produce', delayMs: 300 },
  { api: 'Fetch', disconnect: true },
  { api: 'Fetch', delayMs: 300 },
  { api: 'OffsetCommit', error: 'NOT_COORDINATOR' },
  { api: 'OffsetCommit', delayMs: 300 },
  { api: 'Heartbeat', error: 'REBALANCE_IN_PROGRESS' },
  { api: 'Heartbeat', disconnect: true },
  { api: 'ShareAcknowledge', disconnect: true },
];

export function drawPlan(seed: number): Plan {
  const random = createRandom(seed);
  const below = (limit: number) => drawInteger(random, 0, limit);
  const chance = (rate: number) => drawChance(random, rate);
  const pick = <const Item>(items: readonly Item[]) => items[below(items.length)] as Item;
  let count = 0;
  const numbered = <Part extends object>(part: Part) => ({ ...part, number: (count += 1) });
  const several = (least: number, most: number, draw: () => Action) =>
    Array.from({ length: least + below(most - least + 1) }, () => numbered(draw()));

  const brokers = pick([1, 3, 3]);
  const replicas = pick([1, brokers, brokers]);
  const partitions = { input: 1 + below(3), output: 1, jobs: 1 + below(2), spare: 1 + below(3) };
  // The steps of a pair must meet, so most concern one partition.
  const favourite = pick(['input', 'input', 'jobs', 'spare', 'extra']);
  const topic = () => (chance(0.7) ? favourite : pick(TOPICS));
  const partition = () => (chance(0.7) ? 0 : below(4));
  const broker = () => 1 + below(brokers);
  const writing = (test: string): Writing => ({
    topic: topic(),
    partition: partition(),
    values: Array.from({ length: 1 + below(3) }, (_, at) => `${test} ${count + 1}.${at}`),
  });
  const send = (test: string): Action => ({
    kind: 'send',
    by: pick(['helper', 'plain', 'idempotent']),
    wait: pick(['group', 'idle']),
    ...writing(test),
  });
  const set = (): Action => ({ kind: 'set', setting: pick(SETTINGS), variant: below(2) });
  const alter = (): Action => ({ kind: 'alter', topic: topic(), ...pick(TOPIC_SETTINGS) });
  const inBoth: readonly (() => Action)[] = [
    set,
    alter,
    () => ({ kind: 'create', topic: pick(['extra', favourite]), partitions: 1 + below(3) }),
    () => ({ kind: 'recreate', topic: topic(), partitions: 1 + below(3) }),
    () => ({ kind: pick(['grow', 'empty']), topic: topic() }),
    () => ({ kind: 'age', hours: pick([2, 200]) }),
    () => ({ kind: 'moveLeader', topic: topic(), partition: partition() }),
    () => ({ kind: 'evict', groupId: pick(['copier', 'worker']) }),
    () => ({ kind: 'disturb', fault: { ...pick(FAULTS), count: 1 + below(2) } }),
    () => ({ kind: 'bounce', broker: broker(), wipe: replicas > 1 && chance(0.5) }),
  ];
  // Their results depend on the order of events, so only the test that is not compared has them.
  const inFirst: readonly (() => Action)[] = [
    () => ({ kind: 'hold', reader: pick(['copier', 'worker', 'tail']) }),
    () => ({ kind: pick(['visit', 'commit']), groupId: pick(['copier', 'strangers']) }),
    () => ({ kind: 'delete', topic: topic() }),
    () => ({ kind: 'reassign', topic: topic(), partition: partition() }),
    () => ({ kind: 'kill', broker: broker() }),
    () => ({ kind: 'loseData', broker: broker() }),
    () => ({ kind: 'disturb', fault: { ...pick(FAULTS), count: 1_000 } }),
    () => ({ kind: 'rest' }),
    () => ({ kind: 'isolate' }),
  ];
  const drawFirst = (): Action => {
    if (chance(0.55)) return pick([...inBoth, ...inFirst])();
    if (chance(0.6)) return send('first');
    return { kind: 'transact', end: pick(['commit', 'abort', 'open', 'open']), ...writing('first') };
  };
  const drawSecond = (): Action => {
    if (replicas > 1 && chance(0.05)) return { kind: 'kill', broker: broker() };
    if (chance(0.35)) return pick(inBoth)();
    if (chance(0.65)) return send('second');
    return { kind: 'transact', end: pick(['commit', 'commit', 'abort']), ...writing('second') };
  };

  const clientId = (own: string) => (chance(0.3) ? 'shared' : own);
  const reader = (name: ReaderName, read: Topic): ReaderPlan => ({
    name,
    clientId: clientId(name),
    topic: read,
    protocol: pick(['classic', 'consumer']),
    startsAt: name === 'tail' ? 'earliest' : pick(['earliest', 'latest']),
  });
  const producerNames = ['plain', 'idempotent', 'transactional'] as const;
  const producers = producerNames.map((name) => numbered({ name, clientId: clientId(name) }));
  const readers = [reader('copier', 'input'), reader('worker', 'jobs'), reader('tail', pick(['input', 'output']))];
  const handover = writing('handover');
  const plan: Plan = {
    seed,
    options: [],
    between: chance(0.7) ? 'clear' : 'reset',
    brokers,
    replicas,
    partitions,
    producers: producers.filter(() => chance(0.85)),
    readers: readers.map(numbered).filter(() => chance(0.6)),
    setUp: several(0, 2, () => pick([set, alter])()),
    first: [
      ...several(2, 9, drawFirst),
      // A request to a paused broker would never end.
      ...(chance(0.08) ? [numbered({ kind: 'pause', broker: broker() } as const)] : []),
    ],
    handover: {
      kind: 'transact',
      end: pick(['commit', 'commit', 'abort']),
      ...handover,
      values: chance(0.5) ? handover.values : [],
    },
    second: several(1, 4, drawSecond),
  };

  // These parts are drawn last, so that the seeds of earlier findings keep their steps.
  const left = writing('abandoned');
  const abandoning: Action[] = [
    { kind: 'abandon', ...left },
    // A log can lose the messages of a transaction that stays open.
    ...pick<Action[]>([
      [],
      [{ kind: 'empty', topic: left.topic }],
      [{ kind: 'empty', topic: left.topic }, send('first')],
    ]),
  ];
  const first = plan.first.toSpliced(below(plan.first.length), 0, ...(chance(0.15) ? abandoning.map(numbered) : []));
  // A wait for commits does not cover a consumer without a group.
  const isExact = chance(0.6) && !plan.readers.some(({ name }) => name === 'tail');
  return { ...plan, first, options: isExact ? [numbered({ waitForCommits: ['*'] })] : [] };
}

const PARTS = ['options', 'setUp', 'producers', 'readers', 'first', 'second'] as const;

export function exactnessOf({ options: [given] }: Plan): Exactness {
  return given === undefined ? {} : { waitForCommits: given.waitForCommits };
}

export function numbersOf(plan: Plan): number[] {
  return PARTS.flatMap((part) => plan[part].map(({ number }) => number)).sort((one, other) => one - other);
}

export function keepOnly(plan: Plan, numbers: ReadonlySet<number>): Plan {
  const kept = PARTS.map((part) => [part, plan[part].filter(({ number }) => numbers.has(number))] as const);
  return { ...plan, ...Object.fromEntries(kept) };
}

export function describePlan(plan: Plan): string[] {
  const text = (value: object) => JSON.stringify(value).replaceAll('"', '');
  const lines = (part: (typeof PARTS)[number]) =>
    plan[part].map(({ number, ...rest }) => `${part} ${number}: ${text(rest)}`);
  const transacts = plan.producers.some(({ name }) => name === 'transactional');
  return [
    `${plan.brokers} brokers, ${plan.replicas} replicas, partitions ${text(plan.partitions)}`,
    ...(['options', 'setUp', 'producers', 'readers', 'first'] as const).flatMap(lines),
    `${plan.between}()`,
    ...(transacts ? [`handover: ${text(plan.handover)}`] : []),
    ...lines('second'),
  ];
}
