/** The proxies through which a command or query sees the state. They pass each read and write to its transaction. */
import { createDraft } from 'immer';
import type { Container, Transaction } from './transaction.js';
import { checkFieldName, childPath, copyValue, isPrimitive, rootPath, valueError } from './values.js';

type Collection = Map<unknown, unknown> & Set<unknown>;
type Method = (...args: never[]) => unknown;

const IMMER_STATE = Symbol.for('immer-state');
/** Gaps in an array are filled with undefined. Without a limit, an id as an index would exhaust every node's memory. */
const MAX_GAP = 2 ** 16;
/** `console.log` bypasses the traps, and looks only at a proxy's target. */
const OBJECT_TARGET = {
  [Symbol.for('nodejs.util.inspect.custom')](this: object): unknown {
    try {
      return copyValue(this, rootPath('value'));
    } catch (error) {
      return `[${String(error)}]`;
    }
  },
};
const ARRAY_TARGET = Object.assign([], OBJECT_TARGET);

export function createProxy(container: Container, transaction: Transaction): object {
  const { content } = container;
  if (Array.isArray(content)) return new Proxy(ARRAY_TARGET, new ArrayHandler(container, transaction));
  const Handler = content instanceof Map || content instanceof Set ? CollectionHandler : ObjectHandler;
  return new Proxy(OBJECT_TARGET, new Handler(container, transaction));
}

abstract class BaseHandler {
  protected readonly container: Container;
  protected readonly transaction: Transaction;

  constructor(container: Container, transaction: Transaction) {
    this.container = container;
    this.transaction = transaction;
  }

  protected abstract getProperty(name: string | symbol): unknown;

  protected get content(): object {
    this.transaction.checkOpen(this.container);
    return this.container.content;
  }

  get(_: object, name: string | symbol): unknown {
    if (name !== IMMER_STATE) return this.getProperty(name);
    // For immer's `current()`. The open draft would show when this replica made its last checkpoint.
    return Reflect.get(createDraft(copyValue(this.container.proxy, this.container.path) as object), name);
  }

  has(_: object, name: string | symbol): boolean {
    return name !== IMMER_STATE && name in this.content;
  }

  defineProperty(): never {
    throw valueError(this.container.path, 'is a draft, which cannot be frozen or get special properties.');
  }

  preventExtensions(): never {
    this.defineProperty();
  }

  setPrototypeOf(): never {
    this.defineProperty();
  }
}

class ObjectHandler extends BaseHandler implements ProxyHandler<object> {
  protected getProperty(name: string | symbol): unknown {
    if (Object.hasOwn(this.content, name)) return this.transaction.read(this.container, name);
    // A write to `users[name]` must never reach `Object.prototype`, which no snapshot contains.
    return name === '__proto__' ? undefined : Reflect.get(this.content, name);
  }

  set(_: object, name: string | symbol, value: unknown): boolean {
    checkFieldName(childPath(this.container.path, this.content, name));
    this.transaction.write(this.container, name, value);
    return true;
  }

  deleteProperty(_: object, name: string | symbol): boolean {
    if (!Object.hasOwn(this.content, name)) return true;
    this.transaction.beforeChange(this.container, null);
    return Reflect.deleteProperty(this.content, name);
  }

  ownKeys(): (string | symbol)[] {
    return Reflect.ownKeys(this.content);
  }

  /** Returns a getter, so that listing the keys does not draft every value. */
  getOwnPropertyDescriptor(_: object, name: string | symbol): PropertyDescriptor | undefined {
    const own = Reflect.getOwnPropertyDescriptor(this.content, name);
    return own?.enumerable === true ? { get: () => this.getProperty(name), enumerable: true, configurable: true } : own;
  }

  getPrototypeOf(): object | null {
    return Reflect.getPrototypeOf(this.content);
  }
}

/** Arrays never have holes, which a draft and a plain array would treat differently. */
class ArrayHandler extends ObjectHandler {
  override set(_: object, name: string | symbol, value: unknown): boolean {
    const { container, transaction } = this;
    const array = this.content as unknown[];
    const given = String(name === 'length' ? value : name);
    const end = Number(given) >>> 0;
    if (String(end) !== given || end > array.length + MAX_GAP)
      throw valueError(container.path, `is an array, and cannot get the index or length ${given}. Use a Map.`);
    while (array.length < end) transaction.write(container, String(array.length), undefined);
    if (name !== 'length') transaction.write(container, name, value);
    else if (end < array.length) {
      transaction.beforeChange(container, null);
      array.length = end;
    }
    return true;
  }

  override deleteProperty(target: object, name: string | symbol): boolean {
    return !Object.hasOwn(this.content, name) || this.set(target, name, undefined);
  }
}

class CollectionHandler extends BaseHandler implements ProxyHandler<object> {
  /** The plain `Map` or `Set` that takes over once an object becomes a key. */
  #replacement: Collection | null = null;

  get #collection(): Collection {
    return this.#replacement ?? (this.content as Collection);
  }

  get #isMap(): boolean {
    return this.container.content instanceof Map;
  }

  ownKeys(): string[] {
    return [];
  }

  getPrototypeOf(): object {
    return this.#isMap ? Map.prototype : Set.prototype;
  }

  protected getProperty(name: string | symbol): unknown {
    if (name === 'size') return this.#collection.size;
    const builtIn: unknown = Reflect.get(this.getPrototypeOf(), name);
    if (typeof builtIn !== 'function' || name in Object.prototype) return builtIn;
    // Only its own name tells whether the default iterator is `entries` or `values`.
    return this.#method(name === Symbol.iterator ? builtIn.name : name) ?? this.#onCopy(builtIn as Method);
  }

  #method(name: string | symbol): Method | undefined {
    switch (name) {
      case 'has':
        return (key) => this.#collection.has(key);
      case 'get':
        return (key) => this.#read(key);
      case 'set':
      case 'add':
        return (key, value) => this.#write(key, value);
      case 'delete':
        return (key) => this.#collection.has(key) && this.#forRemoval().delete(key);
      case 'clear':
        return () => this.#forRemoval().clear();
      case 'keys':
        return () => this.#iterate((key) => key);
      case 'values':
        return () => this.#iterate((key) => this.#read(key));
      case 'entries':
        return () => this.#iterate((key) => [key, this.#read(key)]);
      case 'forEach':
        return (visit: (...args: unknown[]) => void, self) => {
          for (const key of this.#collection.keys()) visit.call(self, this.#read(key), key, this.container.proxy);
        };
      default:
        return undefined;
    }
  }

  /** Further methods of a `Set`, such as `union`, only read. Those of a `Map` write, so they throw on a proxy. */
  #onCopy(method: Method): Method {
    return this.#isMap ? method : method.bind(new Set(this.#collection));
  }

  *#iterate(map: (key: unknown) => unknown): Generator {
    for (const key of this.#collection.keys()) yield map(key);
  }

  #read(key: unknown): unknown {
    if (!this.#isMap) return key;
    return this.#replacement === null ? this.transaction.read(this.container, key) : this.#replacement.get(key);
  }

  #write(key: unknown, value: unknown): unknown {
    const { container, transaction } = this;
    if (!isPrimitive(key) && this.#replacement === null) {
      transaction.replace(container);
      const entries = container.proxy as Iterable<[unknown, unknown]>;
      this.#replacement = (this.#isMap ? new Map(entries) : new Set(entries)) as Collection;
    }
    const collection = this.#collection;
    if (this.#isMap && this.#replacement === null) transaction.write(container, key, value);
    else if (this.#isMap) collection.set(key, value);
    else if (!collection.has(key)) {
      transaction.beforeChange(container, () => void collection.delete(key));
      collection.add(key);
    }
    return container.proxy;
  }

  #forRemoval(): Collection {
    this.transaction.beforeChange(this.container, null);
    return this.#collection;
  }
}
