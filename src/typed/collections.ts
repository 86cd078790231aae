/**
 * The drafts of Maps and Sets. Node and lodash recognize a collection by its internal slots, and compare prototypes.
 * So a draft is a real `Map` or `Set`, whose own properties hide all built-in methods. In format 1 it is a proxy.
 */
import type { CollectionContainer } from './containers.js';
import { IMMER_STATE, immerStateOf, INSPECT, inspectDraft } from './libraries.js';
import { DraftHandler, OBJECT_TARGET } from './proxies.js';
import { CONTAINER } from './transaction.js';
import { isPrimitive } from './values.js';

type Property = (container: CollectionContainer) => unknown;
type Keys = IterableIterator<unknown, undefined>;

/** The only real key of a draft. Native code that copies the entries fails on it, instead of finding none. */
const UNCLONEABLE = Symbol('A draft of the state, which current() of immer can copy,');
/** Each is bound to its draft, so that it can be passed to `filter` or `map`. */
const METHODS: Readonly<Partial<Record<string, Property>>> = {
  has: (container) => (key: unknown) => opened(container).has(key),
  get: (container) => (key: unknown) => valueAt(container, key),
  set: (container) => (key: unknown, value: unknown) => insert(opened(container), key, value),
  add: (container) => (key: unknown) => insert(opened(container), key, null),
  delete: (container) => (key: unknown) => container.transaction.remove(opened(container), key),
  clear: (container) => () => container.transaction.clear(container),
  keys: (container) => () => iterate(container, (key) => key),
  values: (container) => () => iterate(container, (key) => valueAt(container, key)),
  entries: (container) => () => iterate(container, (key) => [key, valueAt(container, key)]),
  forEach: (container) => (visit: (...args: unknown[]) => void, self: unknown) => {
    for (const key of iterate(container, (each) => each))
      visit.call(self, valueAt(container, key), key, container.draft);
  },
};
const MAP_PROPERTIES = propertiesOf(Map.prototype);
const SET_PROPERTIES = propertiesOf(Set.prototype);
const OWN_MAP_PROPERTIES = hidingProperties(Map.prototype);
const OWN_SET_PROPERTIES = hidingProperties(Set.prototype);

/** Commands mostly look up keys in a larger `Map`, and own properties would double their cost. */
const MAX_ENTRIES_WITH_OWN_PROPERTIES = 256;

/** It inherits the properties. So the strict equality of Node 20 and 22 finds it unequal to every plain `Map`. */
class LargeMapDraft extends Map<unknown, unknown> {}
for (const { name, descriptor } of OWN_MAP_PROPERTIES) Object.defineProperty(LargeMapDraft.prototype, name, descriptor);
Object.defineProperty(LargeMapDraft.prototype, 'constructor', { value: Map });

export function createCollectionDraft(container: CollectionContainer): object {
  if (!container.transaction.rules.hasRealCollections) return new Proxy(OBJECT_TARGET, new Format1Handler(container));
  const isMap = container.content instanceof Map;
  const isLarge = isMap && container.size > MAX_ENTRIES_WITH_OWN_PROPERTIES;
  const draft = isMap ? new (isLarge ? LargeMapDraft : Map)() : new Set().add(UNCLONEABLE);
  if (isMap) Map.prototype.set.call(draft, UNCLONEABLE, null);
  if (!isLarge)
    for (const { name, descriptor } of isMap ? OWN_MAP_PROPERTIES : OWN_SET_PROPERTIES)
      Object.defineProperty(draft, name, descriptor);
  Object.defineProperty(draft, CONTAINER, { value: container });
  // Otherwise `map[key] = value` would be lost in silence.
  return Object.preventExtensions(draft);
}

/** A library may copy these properties to a collection of its own, where they must act like the built-in ones. */
function hidingProperties(prototype: object): { name: string | symbol; descriptor: PropertyDescriptor }[] {
  const properties = new Map<string | symbol, Property>([
    ...propertiesOf(prototype),
    [IMMER_STATE, immerStateOf],
    [INSPECT, () => inspectDraft],
  ]);
  return Array.from(properties, ([name, property]) => {
    function get(this: { readonly [CONTAINER]?: CollectionContainer }): unknown {
      const container = this[CONTAINER];
      return container?.draft === this ? property(opened(container)) : Reflect.get(prototype, name, this);
    }
    return { name, descriptor: { get, configurable: true } };
  });
}

/** Further methods of a `Set`, such as `union`, only read. Those of a `Map` write, so they throw. */
function propertiesOf(prototype: object): Map<string | symbol, Property> {
  const names = [...Object.getOwnPropertyNames(prototype), Symbol.iterator].filter((name) => name !== 'constructor');
  return new Map(
    names.map((name): [string | symbol, Property] => {
      if (name === 'size') return [name, ({ size }) => size];
      const builtIn = Reflect.get(prototype, name) as () => unknown;
      const onCopy: Property = (container) =>
        builtIn.bind(container.content instanceof Set ? new Set(container.keys()) : {});
      // Only its own name tells whether the default iterator is `entries` or `values`.
      return [name, METHODS[name === Symbol.iterator ? builtIn.name : String(name)] ?? onCopy];
    }),
  );
}

function opened(container: CollectionContainer): CollectionContainer {
  container.transaction.checkOpen(container);
  return container;
}

function valueAt(container: CollectionContainer, key: unknown): unknown {
  return opened(container).content instanceof Map ? container.transaction.read(container, key) : key;
}

function insert(container: CollectionContainer, key: unknown, value: unknown): unknown {
  if (!isPrimitive(key) && container.rewrite === null)
    for (const walk of FORMAT_1_WALKS.get(container) ?? []) walk.keys = [...walk.keys].values();
  container.transaction.insert(container, key, value);
  return container.draft;
}

function iterate(container: CollectionContainer, map: (key: unknown) => unknown): IterableIterator<unknown> {
  if (!container.transaction.rules.hasRealCollections) return iterateInFormat1(container, map);
  return new DraftIterator(container, container.keys(), map);
}

/** Unlike a generator, it has no `return`, so it goes on after a `break`. */
class DraftIterator {
  readonly #container: CollectionContainer;
  readonly #keys: Keys;
  readonly #map: (key: unknown) => unknown;

  constructor(container: CollectionContainer, keys: Keys, map: (key: unknown) => unknown) {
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

  get [Symbol.toStringTag](): string {
    return this.#container.content instanceof Map ? 'Map Iterator' : 'Set Iterator';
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
    const { container } = this;
    const property = (container.content instanceof Map ? MAP_PROPERTIES : SET_PROPERTIES).get(name);
    return property === undefined ? Reflect.get(this.getPrototypeOf(), name) : property(container);
  }

  has(_: object, name: string | symbol): boolean {
    return name in this.getPrototypeOf();
  }

  ownKeys(): string[] {
    return [];
  }

  getPrototypeOf(): object {
    return this.container.content instanceof Map ? Map.prototype : Set.prototype;
  }
}
