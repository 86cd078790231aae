/**
 * Keeps apart the sequences that share a cluster. In a request, `@` stands for a prefix that only this run has, as in
 * the topic `@a`. Users must exist from the start, so `%` stands for a prefix of the lane, as in the user `%alice`.
 */
import { randomInt } from 'node:crypto';

/** How many sequences can run at once. */
export const MAX_LANES = 32;
export const PASSWORD = 'secret';

const lanePrefix = (lane: number): string => `qy${String(lane).padStart(5, '0')}-`;
const LANE_USERS = Array.from({ length: MAX_LANES }, (_, lane) =>
  ['alice', 'bob'].map((name) => lanePrefix(lane) + name),
);
export const USERS = ['admin', ...LANE_USERS.flat()];

const ANY_PREFIX = /q[xyz][0-9a-z]{5}-/;

/** Whether a name in a localised response belongs to another run. */
export function isForeign(name: string): boolean {
  return ANY_PREFIX.test(name);
}

const drawPrefix = (): string => `qx${randomInt(36 ** 4, 36 ** 5).toString(36)}-`;

export class Names {
  #run = drawPrefix();
  readonly #lane: string;
  /** A name that is foreign to every run. */
  readonly hidden = this.#run.replace('qx', 'qz');

  constructor(lane: number) {
    this.#lane = lanePrefix(lane);
  }

  /** Draws another prefix, which gives the run other coordinators. Call this before any name is in use. */
  redraw(): void {
    this.#run = drawPrefix();
  }

  /** Replaces `@` and `%` in all strings. */
  forCluster<Value>(value: Value): Value {
    return mapStrings(value, (text) => text.replaceAll('@', this.#run).replaceAll('%', this.#lane)) as Value;
  }

  /** The reverse of `forCluster`. */
  localised<Value>(value: Value): Value {
    return mapStrings(value, (text) => text.replaceAll(this.#run, '@').replaceAll(this.#lane, '%')) as Value;
  }
}

function mapStrings(value: unknown, map: (text: string) => string): unknown {
  if (typeof value === 'string') return map(value);
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return value.map((each) => mapStrings(each, map));
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, mapStrings(each, map)]));
}
