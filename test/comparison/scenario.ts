/** A scenario describes the sequences of one area: which operations exist, and how fast-check draws them. */
import * as fc from 'fast-check';
import { must } from '../../src/base/errors/assert.ts';
import type { Clients } from './clients.ts';
import { importAll } from './departure.ts';

export type Settings = Readonly<Record<string, string | number | boolean>>;

/** The name of an operation, and its arguments as JSON. */
export type Step = readonly [operation: string, given: unknown];

export interface Operation<State> {
  /** How often it is drawn, relative to the others. 0: only as part of the opening or the closing. */
  readonly weight: number;
  readonly given: fc.Arbitrary<unknown>;
  readonly run: (clients: Clients, given: never, state: State) => Promise<unknown>;
}

export interface Scenario<State = unknown> {
  readonly name: string;
  /** What the clients have learned from responses, such as their member ids. Each cluster gets its own. */
  readonly state: () => State;
  readonly operations: Readonly<Record<string, Operation<State>>>;
  /** The operations with which every sequence begins and ends. The last ones read what the others have left. */
  readonly opening: readonly string[];
  readonly closing: readonly string[];
  /** The range for the number of steps between them. */
  readonly length: readonly [min: number, max: number];
  /** Its part of a search, relative to the others. Default: 10. A scenario that waits for timeouts has 1. */
  readonly share?: number;
  /** How many seeds are recorded. */
  readonly recordedSeeds: number;
  /** It changes what all sequences share, so nothing runs beside it. */
  readonly runsAlone?: true;
  /** It stops a broker. It runs only beside other such scenarios, and shares each outage with them. */
  readonly stopsBroker?: true;
  /** Each error message of Kafka must be one of Conclave's. */
  readonly comparesMessages?: true;
  /** Broker settings for both clusters, and for Kafka only. They apply to all scenarios. */
  readonly settings?: Settings;
  readonly kafkaSettings?: Settings;
}

/** An operation must work in every state, since shrinking removes the steps before it. */
export function operation<Given, State>(
  weight: number,
  given: fc.Arbitrary<Given>,
  run: (clients: Clients, given: Given, state: State) => Promise<unknown>,
): Operation<State> {
  return { weight, given, run };
}

export function defineScenario<State>(scenario: Scenario<State>): Scenario {
  return scenario as Scenario;
}

export function loadScenarios(): Promise<Scenario[]> {
  return importAll('scenarios', 'scenarios');
}

export async function drawSequence({ operations, opening, closing, length }: Scenario, seed: number): Promise<Step[]> {
  const stepOf = (name: string): fc.Arbitrary<Step> =>
    fc.tuple(fc.constant(name), must(operations[name], `the operation ${name}`).given);
  const any = Object.entries(operations).map(([name, { weight }]) => ({ weight, arbitrary: stepOf(name) }));
  const middle = fc.array(fc.oneof(...any), { minLength: length[0], maxLength: length[1], size: 'max' });
  const whole = fc.tuple(fc.tuple(...opening.map(stepOf)), middle, fc.tuple(...closing.map(stepOf)));
  // The first values of neighbouring seeds are alike.
  const parts = (
    await fc.sample(whole, { seed: Math.imul(seed, 0x9e37_79b1), numRuns: 1, plugins: [fc.unbiased()] })
  ).flat();
  return JSON.parse(JSON.stringify(parts.flat())) as Step[];
}

/** Draws `usual` in nine of ten cases. */
export function mostly<Usual, const Rare>(
  usual: fc.Arbitrary<Usual>,
  ...rare: readonly Rare[]
): fc.Arbitrary<Usual | Rare> {
  return fc.oneof({ weight: 9, arbitrary: usual }, { weight: 1, arbitrary: fc.constantFrom(...rare) });
}

/** Any version, and the newest most often. */
export function versionOf(
  api: { readonly oldest: number; readonly newest: number },
  oldest = api.oldest,
): fc.Arbitrary<number> {
  const any = fc.integer({ min: oldest, max: api.newest });
  return fc.oneof({ weight: 3, arbitrary: any }, { weight: 1, arbitrary: fc.constant(api.newest) });
}
