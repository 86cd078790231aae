/** Remembers the fields of a function that JavaScript provides, so that a write to it can be found and undone. */

const RECORDED = new WeakMap<object, BuiltIn>();
/** Every function has these. In sloppy mode, a write to them is ignored in silence. */
const READ_ONLY_FIELDS = ['name', 'length'];

/** One object, as it was. */
class Fields {
  readonly #owner: Record<string, unknown>;
  readonly #descriptors: Readonly<Record<string, PropertyDescriptor>>;
  readonly #writable: readonly (readonly [string, unknown])[];
  readonly #keyCount: number;

  constructor(owner: object) {
    this.#owner = owner as Record<string, unknown>;
    this.#descriptors = Object.getOwnPropertyDescriptors(owner);
    const writable = Object.entries(this.#descriptors).filter(([, descriptor]) => descriptor.writable);
    this.#writable = writable.map(([name, { value }]) => [name, value]);
    this.#keyCount = countKeys(owner);
  }

  /** The objects and functions in its fields. */
  get parts(): object[] {
    return Object.values(this.#descriptors).flatMap(({ value }) => (Object(value) === value ? [value as object] : []));
  }

  isChanged(): boolean {
    for (const [name, value] of this.#writable) if (!Object.is(this.#owner[name], value)) return true;
    return countKeys(this.#owner) !== this.#keyCount;
  }

  restore(): void {
    for (const name of Object.keys(this.#owner))
      if (!Object.hasOwn(this.#descriptors, name)) Reflect.deleteProperty(this.#owner, name);
    for (const [name, value] of this.#writable) Reflect.set(this.#owner, name, value);
  }
}

/** It covers the function and its parts, such as `Object.prototype` and `Object.keys`, which a second key reaches. */
export class BuiltIn {
  readonly #function: object;
  readonly #fields: readonly Fields[];
  #isGuarded = false;

  /** The record of the function as it is now. Code outside the commands, such as a polyfill, may have changed it. */
  static of(builtIn: object): BuiltIn {
    let recorded = RECORDED.get(builtIn);
    if (recorded === undefined || recorded.isChanged()) RECORDED.set(builtIn, (recorded = new BuiltIn(builtIn)));
    return recorded;
  }

  private constructor(builtIn: object) {
    const own = new Fields(builtIn);
    this.#function = builtIn;
    this.#fields = [own, ...own.parts.map((part) => new Fields(part))];
  }

  isChanged(): boolean {
    return this.#fields.some((fields) => fields.isChanged());
  }

  restore(): void {
    for (const fields of this.#fields) fields.restore();
  }

  /** From now on, a write to the function's `name` or `length` throws in sloppy mode too. */
  guardReadOnlyFields(): void {
    if (this.#isGuarded) return;
    this.#isGuarded = true;
    const builtIn = this.#function;
    const described = `the function ${String(Reflect.get(builtIn, 'name'))}`;
    for (const name of READ_ONLY_FIELDS) {
      const value: unknown = Reflect.get(builtIn, name);
      const set = (): never => {
        throw new TypeError(
          `Cannot set the field ${name} of ${described}, which every object inherits. Use a Map for keys that callers choose.`,
        );
      };
      Reflect.defineProperty(builtIn, name, { get: () => value, set });
    }
  }
}

/** Inherited keys count too, which shows a write to `Function.prototype`. */
function countKeys(value: object): number {
  let count = 0;
  for (const _ in value) count += 1;
  return count;
}
