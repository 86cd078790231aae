/**
 * All checks of a recorded history: the certificate check on the whole, the search on each key within its bounds,
 * whether the two agree, and whether both find violations that are planted into it.
 */
import { checkCertificate, type Position } from './certificate.ts';
import type { History, SequentialModel, Verdict } from './history.ts';
import { plant, type Defect } from './planted.ts';
import { checkBySearch } from './wing-gong-lowe.ts';

/** Bounds of the search: concurrent calls on one key, and calls in total. */
const MAX_CONCURRENT = 8;
const MAX_OPERATIONS = 1_000;
const MAX_STEPS = 200_000;
/** Planted defects that the search must find too. */
const SEEN_BY_BOTH: readonly Defect[] = ['staleRead', 'lostWrite', 'doubledWrite'];

export interface Examination<State> {
  /** The number of keys searched, and of their operations. */
  readonly searched: number;
  readonly searchedOperations: number;
  /** The number of keys with too many concurrent calls for the search. */
  readonly tooDense: number;
  /** The number of illegal verdicts of either checker. */
  readonly illegal: number;
  readonly unknown: number;
  /** The reason for each illegal verdict, and the keys on which the two checkers disagree. */
  readonly objections: readonly string[];
  /** The number of planted violations, and of those that a required checker missed. */
  readonly planted: number;
  readonly missed: readonly string[];
  readonly end: Position<State>;
}

export function examine<Call, State>(
  history: History<Call>,
  model: SequentialModel<Call, State>,
  start: Position<State> = { states: new Map(), changes: 0 },
): Examination<State> {
  const { verdict, end } = checkCertificate(history, model, start);
  const keys = splitByKey(history, model);
  const verdicts = [verdict];
  const objections = verdict.kind === 'legal' ? [] : [`${verdict.kind}: ${verdict.reason}`];
  const missed: string[] = [];
  let searched = 0;
  let searchedOperations = 0;
  let tooDense = 0;
  let planted = 0;
  for (const [key, operations] of keys) {
    if (operations.length > MAX_OPERATIONS || mostAtOnce(operations) > MAX_CONCURRENT) {
      tooDense += 1;
      continue;
    }
    const state = start.states.get(key) ?? model.initial(key);
    const found = checkBySearch(operations, model, state, MAX_STEPS);
    searched += 1;
    searchedOperations += operations.length;
    const ofKey = checkCertificate(operations, model, { states: new Map([[key, state]]), changes: 0 }).verdict;
    verdicts.push(found);
    if (found.kind !== 'legal') objections.push(`${key}: ${found.kind}, ${found.reason}`);
    if (found.kind !== ofKey.kind) objections.push(`${key}: ${found.kind} by search, ${ofKey.kind} by certificate`);
    if (found.kind !== 'legal' || ofKey.kind !== 'legal') continue;
    const results = plantAll(key, operations, model, state);
    planted += results.planted;
    missed.push(...results.missed);
  }
  const count = (kind: Verdict['kind']): number => verdicts.filter((each) => each.kind === kind).length;
  const counts = { illegal: count('illegal'), unknown: count('unknown'), searched, searchedOperations, tooDense };
  return { ...counts, objections, planted, missed, end };
}

/** Splits the history into the calls of each key. Only the certificate check sees calls that read all keys. */
function splitByKey<Call>(
  history: History<Call>,
  model: SequentialModel<Call, unknown>,
): ReadonlyMap<string, History<Call>> {
  const keys = new Map<string, History<Call>[number][]>();
  for (const operation of history) {
    const key = model.keyOf(operation.call);
    if (key === null) continue;
    const known = keys.get(key);
    if (known === undefined) keys.set(key, [operation]);
    else known.push(operation);
  }
  return keys;
}

function mostAtOnce(history: History<unknown>): number {
  const moments = history.flatMap(({ invokedNs, returnedNs }) => [
    { at: invokedNs, change: 1 },
    { at: returnedNs, change: -1 },
  ]);
  moments.sort((a, b) => (a.at === b.at ? b.change - a.change : a.at < b.at ? -1 : 1));
  let now = 0;
  let most = 0;
  for (const { change } of moments) {
    now += change;
    most = Math.max(most, now);
  }
  return most;
}

function plantAll<Call, State>(
  key: string,
  history: History<Call>,
  model: SequentialModel<Call, State>,
  start: State,
): { planted: number; missed: string[] } {
  const missed: string[] = [];
  let planted = 0;
  const position = { states: new Map([[key, start]]), changes: 0 };
  for (const defect of [...SEEN_BY_BOTH, 'lyingIndex' as const]) {
    const broken = plant(defect, history, model, start);
    if (broken === null) continue;
    planted += 1;
    if (checkCertificate(broken, model, position).verdict.kind !== 'illegal') {
      missed.push(`${key}: a ${defect} passed the certificate check`);
    }
    if (!SEEN_BY_BOTH.includes(defect)) continue;
    const found = checkBySearch(broken, model, start, MAX_STEPS);
    if (found.kind !== 'illegal') missed.push(`${key}: a ${defect} passed the search: ${found.kind}`);
  }
  return { planted, missed };
}
