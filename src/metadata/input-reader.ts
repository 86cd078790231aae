/**
 * Reads untrusted JSON field by field. The first malformed value is recorded as `problem`, and replaced by a
 * placeholder. Callers check `problem` before they use any value. So nothing throws, and no operation is read only in
 * part.
 */
import { isObject } from '../base/input/objects.ts';
import { NEWEST_RULES } from '../base/versions/rules.ts';

/** Strings longer than this are described by their length in error messages. */
const SHOWN_LENGTH = 40;

export interface IntegerRange {
  readonly from: number;
  readonly to: number;
}

/** Shared by a reader and those of its nested objects. */
interface ReaderState {
  problem: string | undefined;
  readonly rules?: number;
}

export class InputReader {
  readonly #fields: Readonly<Record<string, unknown>>;
  /** The path of this object, or a function that builds it, since only an error message needs it. */
  readonly #path: string | (() => string);
  readonly #findings: ReaderState;

  constructor(data: unknown, path: string | (() => string) = '', findings: ReaderState = { problem: undefined }) {
    this.#findings = findings;
    this.#path = path;
    if (isObject(data)) {
      this.#fields = data;
    } else {
      this.#fields = {};
      this.report(path === '' ? 'data' : this.#pathOf('').slice(0, -1), 'an object', data);
    }
  }

  get problem(): string | undefined {
    return this.#findings.problem;
  }

  /** The version of the rules whose limits apply to the input. */
  get rules(): number {
    return this.#findings.rules ?? NEWEST_RULES;
  }

  has(name: string): boolean {
    return this.value(name) !== undefined;
  }

  value(name: string): unknown {
    const value = this.#fields[name];
    // An inherited field counts as absent. JSON data inherits only methods and `__proto__`.
    return (typeof value === 'function' || name === '__proto__') && !Object.hasOwn(this.#fields, name)
      ? undefined
      : value;
  }

  names(): string[] {
    return Object.keys(this.#fields);
  }

  integer(name: string, from: number, to: number): number {
    const value = this.value(name);
    if (isIntegerWithin(value, from, to)) return withoutMinusZero(value);
    this.#refuse(name, `an integer from ${from} to ${to}`, value);
    return from;
  }

  /** A finite number, not below 0. */
  amount(name: string): number {
    const value = this.value(name);
    if (typeof value === 'number' && value >= 0 && value <= Number.MAX_SAFE_INTEGER) return withoutMinusZero(value);
    this.#refuse(name, 'a number not below 0', value);
    return 0;
  }

  /** `wanted` may be a function, so that the description is built only on an error. */
  text(name: string, wanted: string | (() => string), fits: (text: string) => boolean): string {
    const value = this.value(name);
    if (typeof value === 'string' && fits(value)) return value;
    this.#refuse(name, typeof wanted === 'string' ? wanted : wanted(), value);
    return '';
  }

  /** Absent means false. */
  flag(name: string): boolean {
    const value = this.value(name) ?? false;
    if (typeof value === 'boolean') return value;
    this.#refuse(name, 'true or false', value);
    return false;
  }

  choice<Choice extends string>(name: string, choices: readonly Choice[]): Choice | undefined {
    const value = this.value(name);
    const chosen = choices.find((choice) => choice === value);
    if (chosen === undefined) this.#refuse(name, `one of ${choices.join(', ')}`, value);
    return chosen;
  }

  list(name: string, maxLength: number): readonly unknown[] {
    const value = this.value(name);
    if (Array.isArray(value) && value.length <= maxLength) return value;
    this.#refuse(name, `an array of at most ${maxLength} items`, value);
    return [];
  }

  /** Reads an array of integers. */
  integers(name: string, range: IntegerRange, maxLength: number): number[] {
    return this.list(name, maxLength).map((value) => this.#element(name, range, value));
  }

  /** Reads an array of arrays of integers. */
  integerLists(name: string, range: IntegerRange, maxLength: number): number[][] {
    return this.list(name, maxLength).map((inner) => {
      if (Array.isArray(inner)) return inner.map((value) => this.#element(name, range, value));
      this.#refuse(name, 'an array of arrays', inner);
      return [];
    });
  }

  /** Returns a reader for each object in an array. */
  readers(name: string, maxLength: number): InputReader[] {
    return this.list(name, maxLength).map(
      (value, position) => new InputReader(value, () => this.#pathOf(`${name}[${position}].`), this.#findings),
    );
  }

  nested(name: string): InputReader {
    return new InputReader(this.value(name), () => this.#pathOf(`${name}.`), this.#findings);
  }

  /** Records a violation of one of the caller's own rules. `subject`: the full path of the value. */
  report(subject: string, wanted: string, found: unknown): void {
    this.reportProblem(`${subject} must be ${wanted}, but got ${describe(found)}.`);
  }

  /** Records a problem in the caller's own wording. */
  reportProblem(problem: string): void {
    this.#findings.problem ??= problem;
  }

  #element(name: string, range: IntegerRange, value: unknown): number {
    if (isIntegerWithin(value, range.from, range.to)) return withoutMinusZero(value);
    this.#refuse(name, `integers from ${range.from} to ${range.to}`, value);
    return range.from;
  }

  #refuse(name: string, wanted: string, found: unknown): void {
    this.report(this.#pathOf(name), wanted, found);
  }

  #pathOf(name: string): string {
    return (typeof this.#path === 'string' ? this.#path : this.#path()) + name;
  }
}

function isIntegerWithin(value: unknown, from: number, to: number): value is number {
  return Number.isSafeInteger(value) && (value as number) >= from && (value as number) <= to;
}

/** JSON can hold -0 but canonical JSON cannot, and a restored state must equal the original. */
function withoutMinusZero(value: number): number {
  return value === 0 ? 0 : value;
}

function describe(value: unknown): string {
  if (value === undefined) return 'undefined';
  if (value === null) return 'null';
  if (typeof value === 'string') {
    return value.length <= SHOWN_LENGTH ? JSON.stringify(value) : `a string of ${value.length} characters`;
  }
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  return Array.isArray(value) ? `an array of length ${value.length}` : 'an object';
}
