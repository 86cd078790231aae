/** The options of `chaos()`, and the order of its faults. Pure. */
import { must } from '../../base/errors/assert.ts';
import { invalid } from '../../base/errors/errors.ts';
import { refuseUnknown, unknownName } from '../../base/input/known-names.ts';
import { isObject } from '../../base/input/objects.ts';
import { drawChance, drawFraction, drawInteger, type Random } from '../../base/random/random.ts';
import { integer } from '../../consensus/client/start-options.ts';
import type { ChaosFault, ChaosOptions, ChaosStep } from './disturbed-calls.ts';

const FAULTS: readonly ChaosFault[] = ['kill', 'pause', 'partition', 'delay', 'calls'];
export const MIN_CHAOS_NODES = 3;
const MAX_SEED = 0xffff_ffff;
const LEADER_SHARE = 0.75;
/** Long enough for the others to elect a leader. */
const ELECTION_TIMEOUTS = { least: 3, most: 5 };

export interface PlannedStep extends Omit<ChaosStep, 'at'> {
  /** Its length. */
  readonly electionTimeouts: number;
}

/** Throws `InvalidArgument`. */
export function checkChaos(given: unknown, clusterSeed: number, nodes: number): Required<ChaosOptions> {
  if (!isObject(given)) throw invalid('chaos() takes an object, such as { seed: 1 }.');
  refuseUnknown(given, ['seed', 'faults'], 'option');
  const { faults: names = FAULTS } = given;
  if (!Array.isArray(names) || names.length === 0)
    throw invalid(`faults must be an array with at least one of: ${FAULTS.join(', ')}.`);
  for (const name of names)
    if (!FAULTS.includes(name as ChaosFault)) throw invalid(unknownName(String(name), FAULTS, 'fault'));
  const faults = FAULTS.filter((name) => names.includes(name));
  if (nodes < MIN_CHAOS_NODES && faults.some((name) => name !== 'calls'))
    throw invalid(`${describeTooFewNodes(nodes)}, or pass faults: ['calls'].`);
  return { seed: integer(given['seed'], 'seed', clusterSeed, [0, MAX_SEED]), faults };
}

export function describeTooFewNodes(nodes: number): string {
  return `chaos() strikes only a minority, which needs three nodes, but this cluster has ${nodes}. Start more nodes`;
}

/** It always draws as many numbers, so that the order of the faults depends on neither the leader nor the members. */
export function drawStep(
  random: Random,
  faults: readonly ChaosStep['fault'][],
  { leader, followers }: { readonly leader: number; readonly followers: readonly number[] },
): PlannedStep {
  const fault = must(faults[drawInteger(random, 0, faults.length)], 'it is drawn from them');
  const first = drawInteger(random, 0, followers.length);
  const rotated = [...followers.slice(first), ...followers.slice(0, first)];
  const candidates = drawChance(random, LEADER_SHARE) ? [leader, ...rotated] : rotated;
  const minority = Math.floor(followers.length / 2);
  const nodes = candidates.slice(0, Math.min(minority, drawInteger(random, 1, minority + 1)));
  const { least, most } = ELECTION_TIMEOUTS;
  return { fault, nodes, electionTimeouts: least + drawFraction(random) * (most - least) };
}
