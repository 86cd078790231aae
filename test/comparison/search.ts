/** Runs sequences on both clusters, and shrinks those that differ. */
import { isDeepStrictEqual } from 'node:util';
import type { Departure } from './departure.ts';
import type { Step } from './scenario.ts';
import { runSequence, signatureOf, type Sequence } from './sequence.ts';
import type { Target } from './sides.ts';
import { Transcript, type FoundDifference, type Observation } from './transcript.ts';

/**
 * Kafka gets more time to respond when a difference is checked again. Some of its races are even, hence so many runs.
 */
const PATIENCE_MS = [200, 600, 1_500, 200, 200, 200, 200, 200] as const;
const MAX_SHRINK_ATTEMPTS = 60;

export interface Compared extends Sequence {
  readonly kafka: Transcript;
  readonly here: Transcript;
  /** Conclave differed from one run of Kafka, and agreed with a later one. */
  readonly isUnrepeatable: boolean;
}

function withoutMessages([label, response]: Observation): Observation {
  return [label, response];
}

export class Search {
  readonly #kafka: Target;
  readonly #conclave: Target;
  readonly #departures: readonly Departure[];
  readonly #kafkaVersion: string | undefined;

  constructor(kafka: Target, conclave: Target, departures: readonly Departure[], kafkaVersion?: string) {
    this.#kafkaVersion = kafkaVersion;
    this.#kafka = kafka;
    this.#conclave = conclave;
    this.#departures = departures;
  }

  /** Kafka has races of its own, so a new difference counts only if it remains when Kafka runs again. */
  async compare(
    sequence: Sequence,
    lane: number,
    isKnown: (difference: FoundDifference) => boolean,
  ): Promise<Compared> {
    const first = await this.#compareOnce(sequence, lane, PATIENCE_MS[0]);
    for (const patienceMs of PATIENCE_MS.slice(1)) {
      if (first.here.differences.every(isKnown)) break;
      const again = await this.#compareOnce(sequence, lane, patienceMs);
      if (!again.here.differences.every(isKnown)) continue;
      // If Kafka has responded as before, it is Conclave that does not repeat itself.
      return isDeepStrictEqual(again.kafka.observations, first.kafka.observations)
        ? first
        : { ...again, isUnrepeatable: true };
    }
    return first;
  }

  /** Kafka's responses. Null: they were not the same in two runs. Only messages that both runs have are kept. */
  async record(sequence: Sequence, lane: number): Promise<Observation[] | null> {
    const one = await this.#onKafka(sequence, lane, PATIENCE_MS[0]);
    const other = await this.#onKafka(sequence, lane, PATIENCE_MS[1]);
    const first = one.observations;
    const second = other.observations;
    if (!isDeepStrictEqual(first.map(withoutMessages), second.map(withoutMessages))) return null;
    return first.map(([label, response, messages = []], place) => [
      label,
      response,
      messages.filter((message) => second[place]?.[2]?.includes(message)),
    ]);
  }

  /** Removes ever smaller runs of steps, as long as the same difference remains. */
  async shrink(found: Compared, signature: string, lane: number): Promise<Compared> {
    const upToDifference = ({ here, steps }: Compared): readonly Step[] | null => {
      const difference = here.differences.find((each) => signatureOf(each) === signature);
      return difference === undefined ? null : steps.slice(0, (here.exchanges[difference.at]?.step ?? 0) + 1);
    };
    let best = { ...found, steps: upToDifference(found) ?? found.steps };
    let attempts = 0;
    for (let size = best.steps.length - 1; size > 0; size = size === 1 ? 0 : Math.ceil(size / 2)) {
      for (
        let end = best.steps.length - 1;
        end > 0 && attempts < MAX_SHRINK_ATTEMPTS;
        end = Math.min(end - size, best.steps.length - 1)
      ) {
        attempts += 1;
        const steps = best.steps.toSpliced(Math.max(0, end - size), Math.min(size, end));
        const attempt = await this.#compareOnce({ ...best, steps }, lane, PATIENCE_MS[0]);
        const left = upToDifference(attempt);
        if (left !== null) best = { ...attempt, steps: left };
      }
    }
    return best;
  }

  async #compareOnce(sequence: Sequence, lane: number, patienceMs: number): Promise<Compared> {
    const kafka = await this.#onKafka(sequence, lane, patienceMs);
    const transcript = new Transcript(kafka.observations, this.#departures);
    const here = await runSequence(sequence, {
      ...this.#conclave,
      lane,
      transcript,
      kafkaVersion: this.#kafkaVersion,
    });
    return { ...sequence, kafka, here, isUnrepeatable: false };
  }

  #onKafka(sequence: Sequence, lane: number, patienceMs: number): Promise<Transcript> {
    return runSequence(sequence, {
      ...this.#kafka,
      lane,
      patienceMs,
      transcript: new Transcript(),
      kafkaVersion: this.#kafkaVersion,
    });
  }
}
