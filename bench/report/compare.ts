/**
 * Compares an earlier run with this one, figure by figure, and finds the figures that got worse by more than a
 * threshold, and beyond the spread of their repeats. Pure.
 */
import type { Figure } from './figure.ts';

/** A figure and the benchmark that it comes from. */
export interface Answer extends Figure {
  readonly question: string;
}

export interface Change {
  readonly question: string;
  readonly name: string;
  readonly unit: Figure['unit'];
  /** Null where only the other run has the figure, or where it was not measured. */
  readonly before: number | null;
  readonly now: number | null;
  /** In percent of the earlier value. Null if there is no earlier value. */
  readonly changePercent: number | null;
  readonly verdict: 'worse' | 'better' | '';
}

export function compareAnswers(before: readonly Answer[], now: readonly Answer[], thresholdPercent: number): Change[] {
  const keyOf = ({ question, name }: Answer): string => `${question}: ${name}`;
  const earlier = new Map(before.map((answer) => [keyOf(answer), answer]));
  const here = new Set(now.map(keyOf));
  const asked = new Set(now.map(({ question }) => question));
  return [
    ...now.map((answer) => changeOf(earlier.get(keyOf(answer)), answer, thresholdPercent)),
    // Benchmarks that this run did not include do not count as missing.
    ...before.filter((answer) => asked.has(answer.question) && !here.has(keyOf(answer))).map(onlyBefore),
  ];
}

function changeOf(before: Answer | undefined, answer: Answer, thresholdPercent: number): Change {
  const { question, name, unit } = answer;
  const was = valueOf(before);
  const is = valueOf(answer);
  const changePercent = was === null || is === null || was === 0 ? null : (is / was - 1) * 100;
  const isNoise = changePercent === null || before === undefined || overlap(before, answer);
  const verdict = isNoise ? '' : verdictOf(changePercent * sign(answer), thresholdPercent);
  return { question, name, unit, before: was, now: is, changePercent, verdict };
}

function onlyBefore(answer: Answer): Change {
  const { question, name, unit } = answer;
  return { question, name, unit, before: valueOf(answer), now: null, changePercent: null, verdict: '' };
}

/** JSON turns `NaN` into null. */
function valueOf(answer: Answer | undefined): number | null {
  const value = answer?.value as number | null | undefined;
  return value === undefined || value === null || Number.isNaN(value) ? null : value;
}

/** Whether some repeat of one run lies within the repeats of the other. */
function overlap(one: Figure, other: Figure): boolean {
  const ofOne = one.repeats ?? [one.value];
  const ofOther = other.repeats ?? [other.value];
  return Math.min(...ofOne) <= Math.max(...ofOther) && Math.min(...ofOther) <= Math.max(...ofOne);
}

function verdictOf(gainPercent: number, thresholdPercent: number): Change['verdict'] {
  if (gainPercent < -thresholdPercent) return 'worse';
  return gainPercent > thresholdPercent ? 'better' : '';
}

/**
 * +1 where more is better, -1 where less is, and 0 where a change is no verdict on Conclave. A ratio also changes with
 * the floor or the peer that it is divided by, so only the figures that it is made from count.
 */
function sign({ unit, isReference }: Figure): 1 | -1 | 0 {
  if (isReference === true) return 0;
  switch (unit) {
    case 'ops/s':
    case 'MB/s':
      return 1;
    case 'ms':
    case 'µs':
    case 'ns':
    case 'MB':
    case 'kB':
    case 'B':
    case 'calls':
      return -1;
    case 'x':
    case '%':
    case 'entries':
      return 0;
  }
}
