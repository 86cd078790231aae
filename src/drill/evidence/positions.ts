/**
 * Offsets do not count messages: a log may begin anywhere, transactions leave markers and aborted messages in it, and a
 * test may delete a topic and begin again at 0. Positions do, so they can be compared between runs.
 */
import type { ClientRequest } from '../../broker/faults/recorded-requests.js';
import type { NamedPartition } from '../../broker/log/partition-state.js';
import { deliveredBy, isTransactional, type Write } from '../recording.js';

/** `log` stands for one life of one partition. `position`: how many of its messages come before the offset. */
export type Locate = (where: NamedPartition, offset: number, at: number) => { log: number; position: number };

export function createLocator(requests: readonly ClientRequest[], lasting: readonly Write[]): Locate {
  const nameOf = ({ topic, partition }: NamedPartition): string => `${topic} ${partition}`;
  const births = new Map<string, number[]>();
  for (const write of lasting.filter(({ offset }) => offset === 0))
    births.set(nameOf(write), [...(births.get(nameOf(write)) ?? []), write.request.at]);
  const logs = new Map<string, { log: number; start: number; runs: [offset: number, count: number, sum: number][] }>();
  const logOf = (where: NamedPartition, at: number, offset = Infinity): NonNullable<ReturnType<typeof logs.get>> => {
    const life = lastUpTo(births.get(nameOf(where)) ?? [], (bornAt) => bornAt <= at);
    const key = `${nameOf(where)} ${life}`;
    const log = logs.get(key) ?? { log: logs.size, start: offset, runs: [] };
    logs.set(key, Object.assign(log, { start: Math.min(log.start, offset) }));
    return log;
  };
  for (const request of requests) for (const each of deliveredBy(request)) logOf(each, request.answeredAt, each.from);
  const withMarkers = new Set(lasting.filter(isTransactional).map(nameOf));
  for (const write of lasting.toSorted((one, other) => Number(one.offset) - Number(other.offset))) {
    const { runs } = logOf(write, write.request.at, Number(write.offset));
    const [, count = 0, sum = 0] = runs.at(-1) ?? [];
    if (withMarkers.has(nameOf(write))) runs.push([Number(write.offset), write.count, sum + count]);
  }
  return (where, offset, at) => {
    const { log, start, runs } = logOf(where, at);
    const [from, count, sum] = runs[lastUpTo(runs, ([each]) => each <= offset)] ?? [start, Infinity, 0];
    return { log, position: sum + Math.min(count, Math.max(0, offset - from)) };
  };
}

/** Bisects a list in which all items that fit come first. Returns the index of the last of them, or 0. */
function lastUpTo<Item>(items: readonly Item[], fits: (item: Item) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    [low, high] = fits(items[middle] as Item) ? [middle + 1, high] : [low, middle];
  }
  return Math.max(0, low - 1);
}
