/**
 * Contenders measured in turns, each several times, so that a drift of the machine affects all of them alike. Also the
 * figures made of such turns: a rate with its spread and percentiles, and a ratio taken turn by turn.
 */
import { must } from '../../src/base/errors/assert.ts';
import { runClosedLoop, type LoopResult } from './closed-loop.ts';
import { median, quantity, type Figure } from '../report/figure.ts';
import { percentilesOf } from './latency.ts';
import { WarmUp } from './warm-up.ts';

export interface Turns {
  readonly rounds: number;
  readonly runMs: number;
}

/** For a ratio to a peer. Shorter turns would miss its garbage collections and snapshots, and fewer its spread. */
export function turnsBesidePeer(quick: boolean): Turns {
  return quick ? { rounds: 3, runMs: 300 } : { rounds: 7, runMs: 2_000 };
}

/** Runs a contender with this many clients for this long. */
export type Contender = (clients: number, durationMs: number) => Promise<LoopResult>;

/**
 * Before each measured run, the contender runs unmeasured for this share of `runMs`, since the contender before it may
 * still disturb it.
 */
const settleShare = 0.15;

const warmUps = new WeakMap<Contender, WarmUp>();

export function contender(call: () => Promise<unknown>): Contender {
  return (clients, durationMs) => runClosedLoop(clients, durationMs, call);
}

/** Returns whether the cost of an operation has become level. A contender's first warm-up takes longest. */
export async function warmUp(run: Contender, clients: number): Promise<boolean> {
  const own = warmUps.getOrInsertComputed(run, () => new WarmUp());
  const [isLevel = false] = await own.untilLevel([(durationMs) => run(clients, durationMs)]);
  return isLevel;
}

/** Warms up each contender, and then measures them. */
export async function inTurns<Name extends string>(
  contenders: Readonly<Record<Name, Contender>>,
  clients: number,
  turns: Turns,
): Promise<Record<Name, LoopResult[]>> {
  const results = await inTurnsByClients(contenders, [clients], turns);
  return must(results.get(clients), 'it was measured');
}

/**
 * Each round has all numbers of clients, so that the turns of one figure are spread over the whole measurement. A
 * shared machine can favour one side for a minute, and consecutive turns would hide that.
 */
export async function inTurnsByClients<Name extends string>(
  contenders: Readonly<Record<Name, Contender>>,
  counts: readonly number[],
  { rounds, runMs }: Turns,
): Promise<Map<number, Record<Name, LoopResult[]>>> {
  const names = Object.keys(contenders) as Name[];
  const noResults = (): Record<Name, LoopResult[]> => Object.fromEntries(names.map((name) => [name, []])) as never;
  const loads = counts.map((clients) => ({ clients, level: new Set<Name>(), results: noResults() }));
  for (const { clients, level } of loads) {
    for (const name of names) if (await warmUp(contenders[name], clients)) level.add(name);
  }
  for (let round = 0; round < rounds; round += 1) {
    for (const { clients, level, results } of loads) {
      for (const name of names) {
        if (names.length > 1) await contenders[name](clients, runMs * settleShare);
        results[name].push({ ...(await contenders[name](clients, runMs)), isLevel: level.has(name) });
      }
    }
  }
  return new Map(loads.map(({ clients, results }) => [clients, results]));
}

export function rateFigure(name: string, results: readonly LoopResult[], more: Partial<Figure> = {}): Figure {
  const repeats = results.map(({ operationsPerSecond }) => operationsPerSecond);
  const latency = percentilesOf(results.map(({ latencyNs }) => latencyNs));
  const cpu = `CPU ${quantity(median(results.map(({ cpuUs }) => cpuUs)), 'µs')}`;
  const note = more.note === undefined ? cpu : `${cpu}; ${more.note}`;
  return { name, value: median(repeats), unit: 'ops/s', repeats, latency, ...levelOf(results), ...more, note };
}

export function medianFigure(name: string, results: readonly LoopResult[], more: Partial<Figure> = {}): Figure {
  const repeats = results.map(({ medianUs }) => medianUs);
  const latency = percentilesOf(results.map(({ latencyNs }) => latencyNs));
  return { name, value: median(repeats), unit: 'µs', repeats, latency, ...levelOf(results), note: '', ...more };
}

/** Marks a figure if one of the results that it is made of was not yet level. */
export function levelOf(results: readonly Pick<LoopResult, 'isLevel'>[]): Pick<Figure, 'isLevel'> {
  return results.some(({ isLevel }) => isLevel === false) ? { isLevel: false } : {};
}

/** The median of the ratios of each turn. */
export function ratios(
  of: readonly LoopResult[],
  to: readonly LoopResult[],
  pick: (result: LoopResult) => number,
): { value: number; repeats: number[] } {
  const repeats = of.map((result, turn) => pick(result) / (to[turn] === undefined ? Number.NaN : pick(to[turn])));
  return { value: median(repeats), repeats };
}

export const rateOf = ({ operationsPerSecond }: LoopResult): number => operationsPerSecond;
export const medianOf = ({ medianUs }: LoopResult): number => medianUs;

/** One contender's rate in percent of the other's. */
export function shareFigure(
  name: string,
  of: readonly LoopResult[],
  to: readonly LoopResult[],
  more: Partial<Figure> = {},
): Figure {
  const { value, repeats } = ratios(of, to, rateOf);
  return {
    name,
    value: value * 100,
    unit: '%',
    repeats: repeats.map((ratio) => ratio * 100),
    ...levelOf([...of, ...to]),
    note: '',
    ...more,
  };
}

export function countText(clients: number): string {
  return `${clients.toLocaleString('en-US')} ${clients === 1 ? 'client' : 'clients'}`;
}
