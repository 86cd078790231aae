/** What a seed generates: a service made of parts, its test, and what each order should lead to. */
import { createRandom, drawChance, drawInteger, type Random } from '../../../src/base/random/random.ts';

const PARTS = ['filter', 'batch', 'fan-out', 'parallel', 'dead-letters', 'random-ids', 'shared-id'] as const;
const COMMITS = ['after', 'after', 'before', 'timer'] as const;
/** What follows a failed write. `rewind` reads the input again, and `reorder` repeats the write after later ones. */
const ERRORS = ['retry', 'retry', 'idempotent', 'rewind', 'drop', 'drop', 'stop', 'dead-letter', 'reorder'] as const;
/** `marks-first` skips the orders that it has seen before, even if their work has failed. */
const BUGS = [null, null, null, null, 'acks-1', 'latest', 'marks-first'] as const;

/** What follows an order that cannot be decoded, or a lookup that the registry refuses. `tells-apart` is right. */
const DECODINGS = ['tells-apart', 'skips', 'retries'] as const;

export type Plan = ReturnType<typeof planOf>;

export interface Order {
  readonly id: string;
  readonly key: string;
}

export interface Output {
  readonly topic: string;
  readonly key: string;
  /** The ids of the orders that it stands for. */
  readonly of: readonly string[];
}

export const OUTPUT_TOPICS = ['bills', 'mails', 'dead'];
export const ORDERS: readonly Order[] = ['a', 'd', 'a', 'a', 'd', 'a', 'd'].map((key, at) => ({ id: `o${at}`, key }));
export const WAVES = [ORDERS.slice(0, 5), ORDERS.slice(5)] as const;
const FILTERED = 'o2';
const INVALID = 'o1';

export function pick<Item>(random: Random, items: readonly Item[]): Item {
  return items[drawInteger(random, 0, items.length)] as Item;
}

/** A service without parts maps each order to one bill. */
export function planOf(seed: number) {
  const random = createRandom(seed);
  const bug = pick(random, BUGS);
  return {
    seed,
    parts: PARTS.filter(() => drawChance(random, 0.25)),
    commits: pick(random, COMMITS),
    errors: bug === 'marks-first' ? 'rewind' : pick(random, ERRORS),
    /** A dead letter for a failed write has the error in its value. */
    wrapsErrors: drawChance(random, 0.5),
    bug,
    partitions: drawInteger(random, 1, 3),
    brokers: bug === 'acks-1' || drawChance(random, 0.15) ? 2 : 1,
    /** A strict test wants each result once and in order. A lax one wants any result. */
    isStrict: drawChance(random, 0.6),
    /** A hasty test gives up soon after the first error. */
    isHasty: drawChance(random, 0.25),
    /** Some runners make the report after the teardown. */
    stopsBeforeReport: drawChance(random, 0.4),
    /** Null: it uses no schema registry. */
    decoding: drawChance(random, 0.25) ? pick(random, DECODINGS) : null,
  };
}

export function outputsOf({ parts }: Plan, orders: readonly Order[]): Output[] {
  const isInvalid = ({ id }: Order) => parts.includes('dead-letters') && id === INVALID;
  const valid = orders.filter((order) => !isInvalid(order) && !(parts.includes('filter') && order.id === FILTERED));
  const idsOf = (key: string) => valid.flatMap((order) => (order.key === key ? order.id : []));
  const results = parts.includes('batch')
    ? Array.from(new Set(valid.map(({ key }) => key)), (key) => ({ key, of: idsOf(key) }))
    : valid.map(({ key, id }) => ({ key, of: [id] }));
  const topics = parts.includes('fan-out') ? ['bills', 'mails'] : ['bills'];
  return [
    ...results.flatMap((result) => topics.map((topic) => ({ ...result, topic }))),
    ...orders.filter(isInvalid).map(({ key, id }) => ({ topic: 'dead', key, of: [id] })),
  ];
}

/** Such as `bills o3`: one for each order of each output. */
export function dutiesOf(outputs: readonly Output[]): string[] {
  return outputs.flatMap(({ topic, of }) => of.map((id) => `${topic} ${id}`));
}
