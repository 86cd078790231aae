/** Counts what sequences have reached. */
import { APIS } from '../../src/kafka/broker/apis/handlers.ts';
import { oldestInKafka } from '../../src/kafka/broker/apis/shared/old-versions.ts';
import { errorsIn } from './sequence.ts';
import type { Observation } from './transcript.ts';

const API_NAMES = new Set(Array.from(APIS.values(), ({ name }) => name));

export class Reach {
  #sequences = 0;
  #requests = 0;
  readonly #labels = new Set<string>();
  readonly #pairs = new Set<string>();

  /** Returns the pairs of API and error code that are new. */
  add(observations: readonly Observation[]): string[] {
    const known = this.#pairs.size;
    this.#sequences += 1;
    for (const [label, response] of observations) {
      const [api = ''] = label.split(' ');
      if (!API_NAMES.has(api) || response === 'waiting') continue;
      this.#requests += 1;
      this.#labels.add(label);
      const errors = errorsIn(response);
      for (const code of errors.length === 0 ? [0] : errors) if (code !== 'closed') this.#pairs.add(`${api} ${code}`);
    }
    return [...this.#pairs].slice(known);
  }

  /** The versions of strict brokers that no request has had. */
  get missed(): string[] {
    const labels = [...APIS.values()].flatMap((api) =>
      Array.from({ length: api.newest + 1 }, (_, version) => `${api.name} ${version}`).slice(oldestInKafka(api)),
    );
    return labels.filter((label) => !this.#labels.has(label));
  }

  toString(): string {
    return `${this.#sequences} sequences, ${this.#requests} requests, ${this.#pairs.size} pairs of API and error code`;
  }
}
