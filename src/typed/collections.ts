/**
 * The drafts of Maps and Sets. Node and lodash recognize a collection by its internal slots, and compare prototypes.
 * So a draft is a real `Map` or `Set`, whose own properties hide all built-in methods. In format 1 it is a proxy.
 */
import type { CollectionContainer } from './containers.js';
import { IMMER_STATE, immerStateOf, INSPECT, inspectDraft } from './libraries.js';
import { DraftHandler, OBJECT_TARGET } from './proxies.js';
import { CONTAINER, containerOf } from './transaction.js';
import { isPrimitive } from './values.js';

type Method = (...args: never[]) => unknown;
type Keys = Iterator<unknown, undefined>;

/** The only real key of a draft. Native code that copies the entries fails on it, instead of finding none. */
const UNCLONEABLE = Symbol('A draft of the state, which current() of immer can copy,');
const MAP_PROPERTIES = hidingProperties(Map.prototype);
const SET_PROPERTIES = hidingProperties(Set.prototype);

export function createCollectionDraft(container: CollectionContainer): object {
  if (container.transaction.format === 1) return new Proxy(OBJECT_TARGET, new Format1Handler(container));
  const isMap = container.content instanceof Map;
  const draft = isMap ? new Map().set(UNCLONEABLE, null) : new Set().add(UNCLONEABLE);
  for (const [name, descriptor] of isMap ? MAP_PROPERTIES : SET_PROPERTIES)
    Object.defineProperty(draft, name, descriptor);
  Object.defineProperty(draft, CONTAINER, { value: container });
  // Otherwise `map[key] = value` would be lost in silence.
  return Object.preventExtensions(draft);
}

/** A library may copy these properties to a collection of its own, where they must act like the built-in ones. */
function hidingProperties(prototype: object): [string | symbol, PropertyDescriptor][] {
  const names = [...Object.getOwnPropertyNames(prototype), Symbol.iterator, IMMER_STATE, INSPECT];
  return names
    .filter((name) => name !== 'constructor')
    .map((name) => {
      function get(this: object): unknown {
        const container = containerOf(this) as CollectionContainer | undefined;
        if (container === undefined) return Reflect.get(prototype, name, this);
        if (name === IMMER_STATE) return immerStateOf(container);
        return name === INSPECT ? inspectDraft : propertyOf(container, name);
      }
      return [name, { get, configurable: true }];
    });
}

function prototypeOf({ content }: CollectionContainer): object {
  return content instanceof Map ? Map.prototype : Set.prototype;
}

function propertyOf(container: CollectionContainer, name: string | symbol): unknown {
  if (name === 'size') return container.size;
  const builtIn: unknown = Reflect.get(prototypeOf(container), name);
  if (typeof builtIn !== 'function' || name in Object.prototype) return builtIn;
  // Only its own name tells whether the default iterator is `entries` or `values`.
  const method = methodOf(container, name === Symbol.iterator ? builtIn.name : name);
  if (method !== undefined) return method;
  // Further methods of a `Set`, such as `union`, only read. Those of a `Map` write, so they throw.
  if (container.content instanceof Set) return builtIn.bind(new Set(iterate(container, (key) => key)));
  return builtIn.bind(new Proxy(OBJECT_TARGET, {}));
}

function methodOf(container: CollectionContainer, name: string | symbol): Method | undefined {
  const { transaction } = container;
  const opened = (): CollectionContainer => {
    transaction.checkOpen(container);
    return container;
  };
  switch (name) {
    case 'has':
      return (key) => opened().has(key);
    case 'get':
      return (key) => valueAt(container, key);
    case 'set':
    case 'add':
      return (key, value) => insert(opened(), key, value);
    case 'delete':
      return (key) => transaction.remove(opened(), key);
    case 'clear':
      return () => transaction.clear(container);
    case 'keys':
      return () => iterate(container, (key) => key);
    case 'values':
      return () => iterate(container, (key) => valueAt(container, key));
    case 'entries':
      return () => iterate(container, (key) => [key, valueAt(container, key)]);
    case 'forEach':
      return (visit: (...args: unknown[]) => void, self) => {
        for (const key of iterate(container, (each) => each))
          visit.call(self, valueAt(container, key), key, container.draft);
      };
    default:
      return undefined;
  }
}

function valueAt(container: CollectionContainer, key: unknown): unknown {
  container.transaction.checkOpen(container);
  return container.content instanceof Map ? container.transaction.read(container, key) : key;
}

function insert(container: CollectionContainer, key: unknown, value: unknown): unknown {
  if (!isPrimitive(key) && container.rewrite === null)
    for (const walk of FORMAT_1_WALKS.get(container) ?? [])
      walk.keys = [...new DraftIterator(container, walk.keys)].values();
  container.transaction.insert(container, key, value);
  return container.draft;
}

function iterate(container: CollectionContainer, map: (key: unknown) => unknown): IterableIterator<unknown> {
  if (container.transaction.format === 1) return iterateInFormat1(container, map);
  return new DraftIterator(container, container.keys(), map);
}

/** Unlike a generator, it has no `return`, so it goes on after a `break`. */
class DraftIterator {
  readonly #container: CollectionContainer;
  readonly #keys: Keys;
  readonly #map: (key: unknown) => unknown;

  constructor(container: CollectionContainer, keys: Keys, map = (key: unknown): unknown => key) {
    this.#container = container;
    this.#keys = keys;
    this.#map = map;
  }

  next(): IteratorResult<unknown, undefined> {
    this.#container.transaction.checkOpen(this.#container);
    const step = this.#keys.next();
    if (step.done !== true) step.value = this.#map(step.value);
    return step;
  }

  [Symbol.iterator](): this {
    return this;
  }
}
// It inherits the helpers of iterators, such as `filter`, where Node has them.
Object.setPrototypeOf(DraftIterator.prototype, Reflect.getPrototypeOf(Reflect.getPrototypeOf([].values()) ?? {}));

/** In format 1, an unfinished iterator sees no more changes once the collection has got an object as a key. */
const FORMAT_1_WALKS = new WeakMap<CollectionContainer, Set<{ keys: Keys }>>();

/** In format 1, a `break` also ends an iterator. */
function* iterateInFormat1(container: CollectionContainer, map: (key: unknown) => unknown): Generator {
  container.transaction.checkOpen(container);
  const walk = { keys: container.keys() };
  const walks = FORMAT_1_WALKS.get(container) ?? new Set();
  FORMAT_1_WALKS.set(container, walks.add(walk));
  try {
    for (let step = walk.keys.next(); step.done !== true; step = walk.keys.next()) yield map(step.value);
  } finally {
    walks.delete(walk);
  }
}

class Format1Handler extends DraftHandler<CollectionContainer> implements ProxyHandler<object> {
  protected getProperty(name: string | symbol): unknown {
    return propertyOf(this.container, name);
  }

  has(_: object, name: string | symbol): boolean {
    return name in this.getPrototypeOf();
  }

  ownKeys(): string[] {
    return [];
  }

  getPrototypeOf(): object {
    return prototypeOf(this.container);
  }
}
