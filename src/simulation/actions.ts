/**
 * Actions on the cluster from outside: by its clients, its operator and the nemesis. Each action has its own number and
 * its own random sequence, independent of everything else. So a run can be repeated without some of them (`only`) while
 * the others stay the same. This is how a failing seed is shrunk.
 */
import { must } from '../base/errors/assert.ts';
import { createRandom, drawFraction, type Random } from '../base/random/random.ts';
import { extendDigest } from './digest.ts';
import { schedule } from './event-queue.ts';
import type { Stage } from './world.ts';

const ACTORS = ['nemesis', 'writer', 'reader', 'administrator', 'lastWriter'] as const;
/** Actors that exist only in seeds with brokers. They are numbered separately, after all others. */
const BROKER_ACTORS = ['brokers', 'brokerNemesis', 'producers', 'consumers', 'transactors'] as const;
const FIRST_OF_BROKERS = 2 ** 30;
const HELPER_ACTORS = ['helperWrites', 'helperCalls', 'helperFaults', 'offsetClients'] as const;
type Actor = (typeof ACTORS | typeof BROKER_ACTORS | typeof HELPER_ACTORS)[number] | 'shareMembers';
const FIRST_NUMBERS = new Map<Actor, number>([
  ...ACTORS.map((actor, position) => [actor, position] as const),
  ...BROKER_ACTORS.map((actor, position) => [actor, FIRST_OF_BROKERS + position] as const),
  ['shareMembers', FIRST_OF_BROKERS * 1.5],
  ...HELPER_ACTORS.map((actor, position) => [actor, FIRST_OF_BROKERS * 1.75 + position] as const),
]);

export interface Action {
  readonly number: number;
  readonly random: Random;
}

/**
 * A random sequence for one `purpose` (a constant or an action's number), independent of the seed's other sequences.
 */
export function randomOf(seed: number, purpose: number): Random {
  return createRandom(extendDigest(extendDigest(seed, 0x5eed), purpose));
}

/** Repeats `act` until it returns false. `meanMs`: the average time between two actions. */
export function repeat(stage: Stage, actor: Actor, meanMs: number, act: (action: Action) => boolean): void {
  const { actions, queue } = stage;
  let number = must(FIRST_NUMBERS.get(actor), 'the first number of an actor');
  const next = (): void => {
    const action = { number, random: randomOf(actions.seed, number) };
    number += ACTORS.length;
    schedule(queue, -Math.log(1 - drawFraction(action.random)) * meanMs, () => {
      const { only } = actions;
      if (stage.phase === 'faults' && only !== null && !only.has(action.number)) next();
      else if (act(action)) next();
    });
  };
  next();
}

/** Records what an action does, for the list of a shrunk seed and for a replay. */
export function noteAction(stage: Stage, { number }: Action, describe: () => string): void {
  const { taken } = stage.actions;
  if (stage.phase !== 'faults' || (taken === null && stage.log === null)) return;
  const description = describe();
  taken?.set(number, description);
  stage.log?.(`${stage.queue.nowMs.toFixed(2).padStart(10)}  action ${number}: ${description}`);
}
