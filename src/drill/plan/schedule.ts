/** Which places of a plan this drill tries, in which order, and how long that takes. */
import { FAULTS } from '../faults/list.ts';
import { LATER_MOMENTS } from '../places/moments.ts';
import type { Options } from '../options.ts';
import { idOf } from '../places/places.ts';
import type { Plan, Step } from './plan.ts';

/** Time for a reset, for collecting the recorded requests, and for a client's first retry. */
const RUN_OVERHEAD_MS = 500;

/**
 * Each machine makes its own plan, and plans can differ by chance. So the shard of a place follows from its names
 * alone, and not from its position. The faults of one client and subject go to the shards in turn.
 */
export function shardOf(plan: Plan, { index, count }: Options['shard']): Plan {
  const { steps, gaps } = plan;
  const turnOf = (fault: string): number => FAULTS.findIndex(({ name }) => name === fault);
  const isOwn = (turn: number): boolean => turn % count === index - 1;
  const hashOf = (text: string): number => Buffer.from(text).reduce((hash, byte) => (hash * 31 + byte) % 1_000_003, 0);
  return {
    ...plan,
    steps: steps.filter(({ fault, place: { client, subject, test, moment } }) =>
      isOwn(
        hashOf(`${client}:${subject}${test ?? ''}`) +
          FAULTS.indexOf(fault) +
          LATER_MOMENTS.findIndex((each) => each === moment) +
          1,
      ),
    ),
    gaps: gaps.filter(({ fault }) => isOwn(turnOf(fault))),
  };
}

/**
 * Orders the steps in two rounds. The first round has one place for each kind of fault, and the second also alternates
 * between the kinds. Each kind starts at a different place, so that a short budget is not spent on the first client
 * alone. Service faults come first in each round, and all their first moments are in the first round, so that Kafka
 * faults and their repetitions cannot use up the budget before them.
 */
export function inRounds(steps: readonly Step[]): [first: Step[], rest: Step[]] {
  const kinds = [...new Set(steps.map(({ fault }) => fault))];
  const ranked = kinds.flatMap((kind, turn) => {
    const own = steps.filter(({ fault }) => fault === kind);
    const firsts = own.filter(({ place }) => place.moment === 'first');
    const start = turn % (firsts.length || 1);
    const inTurn = [
      ...firsts.slice(start),
      ...firsts.slice(0, start),
      ...own.filter(({ place }) => place.moment !== 'first'),
    ];
    return inTurn.map((step, round) => ({ step, round }));
  });
  const rank = ({ fault }: Step): number => (fault.needsService === true ? 0 : 1);
  const ordered = ranked
    .sort((one, other) => one.round - other.round || rank(one.step) - rank(other.step))
    .map(({ step }) => step);
  const isFirst = ({ fault, place }: Step, at: number): boolean =>
    at < kinds.length || (fault.needsService === true && place.moment === 'first');
  return [ordered.filter(isFirst), ordered.filter((step, at) => !isFirst(step, at))];
}

/** The budget that must remain for a run to begin. Restart times are a guess, and must not exclude a crash fault. */
export function neededFor(step: Step, quietMs: number, outageMs: number): number {
  return step.fault.needsService === true ? quietMs : estimateOf(step, quietMs, outageMs);
}

/** Estimates the duration of a run that passes. */
export function estimateOf({ fault }: Step, quietMs: number, outageMs: number): number {
  const { takesMs = 0 } = fault;
  return Math.round(quietMs + RUN_OVERHEAD_MS + (takesMs === 'outage' ? outageMs : takesMs));
}

export function idOfStep({ fault, place }: Step): string {
  return idOf(fault.name, place);
}
