/** The exchanges of one run. If Kafka's responses are given, it compares each as it is added. */
import type { Departure, Difference } from './departure.ts';
import type { Json } from './normaliser.ts';

/** `label`: an API with its version, such as `Produce 9`, or what a scenario has observed. */
export type Observation = readonly [label: string, response: Json, messages?: readonly string[]];

export interface Exchange {
  readonly label: string;
  /** The number of the step that sent the request. */
  readonly step: number;
  readonly sender: string;
  readonly request: Json;
  readonly response: Json;
  /** The error messages of the response. With `comparesMessages`, each of Kafka's must be one of Conclave's. */
  readonly messages: readonly string[];
}

export interface FoundDifference extends Difference {
  /** The place of the exchange in the transcript. */
  readonly at: number;
}

/** The two clusters are in different states from here on, so the run ends. */
export class Diverged extends Error {}

export class Transcript {
  readonly exchanges: Exchange[] = [];
  readonly differences: FoundDifference[] = [];
  readonly departures = new Set<Departure>();
  step = 0;
  comparesMessages = false;
  readonly #expected: readonly Observation[] | null;
  readonly #listed: readonly Departure[];

  constructor(expected: readonly Observation[] | null = null, listed: readonly Departure[] = []) {
    this.#expected = expected;
    this.#listed = listed;
  }

  get observations(): Observation[] {
    return this.exchanges.map(({ label, response, messages }) => [label, response, messages]);
  }

  /** Kafka's next response. Undefined while Kafka itself runs. */
  get next(): Json | undefined {
    return this.#expected === null ? undefined : (this.#expected[this.exchanges.length]?.[1] ?? null);
  }

  /** Throws `Diverged`. */
  add(given: Omit<Exchange, 'step'>): void {
    const at = this.exchanges.length;
    this.exchanges.push({ ...given, step: this.step });
    if (this.#expected === null) return;
    const [label, wanted, messages] = this.#expected[at] ?? ['the end', null];
    const [api = '', version = ''] = given.label.split(' ');
    const exchange = {
      api,
      version: Number(version),
      request: given.request,
      responses: [wanted, given.response] as const,
    };
    const found =
      label === given.label
        ? [...compare(wanted, given.response, ''), ...this.#compareMessages(given.messages, messages)]
        : [['next request', label, given.label] as const];
    const unlisted: FoundDifference[] = [];
    for (const [path, kafka, here] of found) {
      const difference = { ...exchange, path, kafka, here, at, earlier: this.exchanges.slice(0, at) };
      const departure = this.#listed.find(({ matches }) => matches?.(difference) === true);
      if (departure === undefined) unlisted.push(difference);
      else this.departures.add(departure);
      if (departure?.endsRun) throw new Diverged();
    }
    // Another outcome explains the other differences.
    const outcomes = unlisted.filter(({ path }) => /^$|errorCode$|^next request$/.test(path));
    this.differences.push(...(outcomes.length > 0 ? outcomes : unlisted));
    if (outcomes.length > 0) throw new Diverged();
  }

  #compareMessages(here: readonly string[], kafka: readonly string[] = []): Found[] {
    if (!this.comparesMessages) return [];
    const missing = kafka.filter((sentence) => !here.includes(sentence));
    return missing.map((sentence) => ['message', sentence, here.join(' | ')]);
  }

  /** Notes a difference if Kafka's run had more exchanges. */
  end(): void {
    if (this.#expected === null || this.exchanges.length >= this.#expected.length) return;
    this.add({ label: 'the end', sender: '', request: null, response: null, messages: [] });
  }
}

type Found = readonly [path: string, kafka: Json | undefined, here: Json | undefined];

/** A path names fields only, such as `topics.partitions.errorCode`. Lists of different lengths differ as a whole. */
function* compare(kafka: Json | undefined, here: Json | undefined, path: string): Generator<Found, void, void> {
  if (isList(kafka) && isList(here) && haveSameShape(kafka, here)) {
    for (const [place, each] of kafka.entries()) yield* compare(each, here[place], path);
  } else if (isStructure(kafka) && isStructure(here)) {
    for (const name of Object.keys({ ...kafka, ...here })) {
      // Only a response without an error keeps its message.
      if (name === 'errorMessage' && name in kafka !== name in here) continue;
      yield* compare(kafka[name], here[name], path === '' ? name : `${path}.${name}`);
    }
  } else if (JSON.stringify(kafka) !== JSON.stringify(here)) yield [path, kafka, here];
}

function haveSameShape(kafka: readonly Json[], here: readonly Json[]): boolean {
  return kafka.length === here.length && kafka.every((each) => typeof each === 'object');
}

function isList(value: Json | undefined): value is readonly Json[] {
  return Array.isArray(value);
}

function isStructure(value: Json | undefined): value is Readonly<Record<string, Json>> {
  return typeof value === 'object' && value !== null && !isList(value);
}
