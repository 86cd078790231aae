/**
 * Operations at the limits of validation, drawn by the code that reads them: whenever a handler asks its `InputReader`
 * for a value, one is made up within the handler's bounds. So a new operation, member or limit is drawn without any
 * change here.
 */
import { must } from '../../../src/base/errors/assert.ts';
import { dryRun } from '../../../src/metadata/apply.ts';
import { InputReader } from '../../../src/metadata/input-reader.ts';
import type { IntegerRange } from '../../../src/metadata/input-reader.ts';
import type { MetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import { TOPIC_SETTINGS } from '../../../src/metadata/settings/topic-settings.ts';
import type { Random } from '../../../src/base/random/random.ts';
import { drawChance, drawInteger } from '../../../src/base/random/random.ts';
import type { KnownValues } from './known-values.ts';
import { longestText, SETTING_TEXTS } from './longest-text.ts';

/** Each of these numbers creates as many records, so their largest values have a test of their own. */
const COUNTS: ReadonlySet<string> = new Set(['partitions', 'total']);
const SMALL_COUNT = 3;
const KNOWN_SHARE = 0.85;
const PRESENT_SHARE = 0.6;
const ODD_AMOUNTS = [0, -0, 5e-324, 0.1, 1e-7, Number.MAX_SAFE_INTEGER];
const SETTING_NAMES = [...TOPIC_SETTINGS.keys()];

type Draw = () => unknown;
type Members = Record<string, unknown>;
type Method = (this: InputReader, name: string, ...rest: unknown[]) => unknown;

/** The JSON text of an operation of this type. The present state may accept or refuse it. */
export function drawOperation(machine: MetadataMachine, type: string, known: KnownValues, random: Random): string {
  const drawing = new Drawing(known, random);
  const operation = drawing.object({ type });
  drawing.whileReading(() => dryRun(machine.image(), machine.indexes(), operation));
  return JSON.stringify(operation, (_, value: unknown) => (Object.is(value, -0) ? '-0' : value)).replaceAll(
    '"-0"',
    '-0',
  );
}

class Drawing {
  readonly #known: KnownValues;
  readonly #random: Random;
  /** Draws the member that is being read; null where nothing restricts its value. */
  #draw: Draw | null = null;

  constructor(known: KnownValues, random: Random) {
    this.#known = known;
    this.#random = random;
  }

  /** Its members are drawn when they are read. */
  object(members: Members = {}): Members {
    return new Proxy(members, {
      get: (target, name) => {
        if (typeof name === 'string' && !Object.hasOwn(target, name)) {
          const drawn = (): unknown => (this.#draw === null ? this.#oneOf(this.#knownOf(name)) : this.#draw());
          const value = name === 'data' ? this.object() : drawn();
          if (value !== undefined) Object.defineProperty(target, name, { value, enumerable: true });
        }
        return Reflect.get(target, name) as unknown;
      },
    });
  }

  whileReading(read: () => void): void {
    const prototype = InputReader.prototype as unknown as Record<string, Method>;
    const originals = { ...Object.getOwnPropertyDescriptors(prototype) };
    for (const [name, drawOf] of Object.entries(this.#draws())) {
      prototype[name] = this.#drawn(must(prototype[name], name), drawOf);
    }
    // An optional member is drawn when it is read next, or never.
    prototype['has'] = () => drawChance(this.#random, PRESENT_SHARE);
    prototype['names'] = () => Array.from({ length: drawInteger(this.#random, 0, 3) }, () => this.#setting());
    try {
      read();
    } finally {
      Object.defineProperties(prototype, originals);
    }
  }

  #drawn(original: Method, drawOf: (name: string, ...rest: never[]) => unknown): Method {
    const reading = <Value>(draw: Draw, read: () => Value): Value => {
      const before = this.#draw;
      this.#draw ??= draw;
      try {
        return read();
      } finally {
        this.#draw = before;
      }
    };
    return function (name, ...rest) {
      return reading(
        () => drawOf(name, ...(rest as never[])),
        () => original.call(this, name, ...rest),
      );
    };
  }

  /** The draws by the name of the method that reads the member. */
  #draws(): Record<string, (name: string, ...rest: never[]) => unknown> {
    const objects = (): unknown[] => this.#list(() => this.object());
    return {
      integer: (name, from: number, to: number) => this.#integer(name, { from, to }),
      amount: () => this.#oneOf(ODD_AMOUNTS),
      text: (name, _wanted: string, fits: (text: string) => boolean) => this.#text(name, fits),
      flag: () => drawChance(this.#random, 0.3),
      choice: (_name, choices: readonly string[]) => this.#oneOf(choices),
      list: (name) => (this.#known.has(name) ? this.#knownList(name) : objects()),
      integers: (name, range: IntegerRange) => this.#knownList(name) ?? this.#list(() => this.#integer(name, range)),
      integerLists: (name, range: IntegerRange) => this.#list(() => this.#list(() => this.#integer(name, range))),
      readers: objects,
      nested: () => this.object(),
    };
  }

  #integer(name: string, { from, to }: IntegerRange): number {
    const fitting = this.#knownOf(name).filter((value) => Number(value) >= from && Number(value) <= to);
    if (fitting.length > 0 && drawChance(this.#random, KNOWN_SHARE)) return Number(this.#oneOf(fitting));
    if (COUNTS.has(name)) return drawInteger(this.#random, 1, SMALL_COUNT + 1);
    return this.#oneOf(from === 0 ? [-0, to] : [from, to]);
  }

  #text(name: string, fits: (text: string) => boolean): string {
    const fitting = this.#knownOf(name).filter((value) => typeof value === 'string' && fits(value));
    if (fitting.length > 0 && drawChance(this.#random, KNOWN_SHARE)) return String(this.#oneOf(fitting));
    if (name === 'key') return this.#setting();
    if (name === 'value') return this.#oneOf(SETTING_TEXTS);
    return longestText(fits, this.#random);
  }

  #knownList(name: string): unknown[] | undefined {
    const lists = this.#knownOf(name).filter(Array.isArray) as unknown[][];
    return lists.length === 0 ? undefined : [...this.#oneOf(lists)];
  }

  #knownOf(name: string): readonly unknown[] {
    return this.#known.get(name) ?? [];
  }

  /** Mostly one element, sometimes none or a few. */
  #list<Element>(draw: () => Element): Element[] {
    return Array.from({ length: this.#oneOf([1, 1, 1, 1, 2, 0]) }, draw);
  }

  #setting(): string {
    return this.#oneOf(SETTING_NAMES);
  }

  #oneOf<Value>(values: readonly Value[]): Value {
    return values[drawInteger(this.#random, 0, values.length)] as Value;
  }
}
