/**
 * One call's access to the open immer draft. It records each write, so that only the written values need to be checked
 * and copied when the command returns. See the README for why the draft alone would let replicas diverge.
 */
import { childPath, copyValue, isPrimitive, kindOf, valueError, type Copy, type Path } from './values.js';

/**
 * Hides a value from immer. During a command, each written value is in a box. Between commands, boxes hold what immer
 * cannot draft: dates, bytes, and collections with objects as keys. A call that reads such a value gets a copy.
 */
class Box {
  readonly value: unknown;

  constructor(value: unknown) {
    this.value = value;
  }
}

/** An object, array, `Map` or `Set` of the state that the call has reached. */
export interface Container {
  /** An immer draft, or a plain value that was stored since the last checkpoint. */
  readonly content: object;
  readonly parent: Container | null;
  readonly path: Path;
  /** What the user's code gets instead of the content. */
  proxy: object | null;
  /** `moved`: the content has a new place. `pinned`: it must be copied, for instance since a part of it has moved. */
  status: 'movable' | 'moved' | 'pinned';
}

interface Write {
  readonly container: Container;
  readonly key: unknown;
  readonly value: unknown;
}

export type CreateProxy = (container: Container, transaction: Transaction) => object;

export class Transaction {
  readonly root: object;
  readonly #isReadOnly: boolean;
  readonly #createProxy: CreateProxy;
  /** Keyed both by content and by proxy. */
  readonly #containers = new Map<unknown, Container>();
  readonly #writes = new Map<Box, Write>();
  /** Null after a removal, since a key cannot be put back at its position. */
  #undoSteps: (() => void)[] | null = [];
  #hasEnded = false;

  constructor(draft: object, path: Path, isReadOnly: boolean, createProxy: CreateProxy) {
    this.#isReadOnly = isReadOnly;
    this.#createProxy = createProxy;
    this.root = this.#open(draft, null, path);
  }

  read(container: Container, key: unknown): unknown {
    this.checkOpen(container);
    const stored = getChild(container.content, key);
    if (isPrimitive(stored)) return stored;
    const path = childPath(container.path, container.content, key);
    if (!(stored instanceof Box)) return this.#containers.get(stored)?.proxy ?? this.#open(stored, container, path);
    const write = this.#writes.get(stored) ?? { container, key, value: copyValue(stored.value, path) };
    this.#writes.set(stored, write);
    return write.value;
  }

  write(container: Container, key: unknown, value: unknown): void {
    this.beforeChange(container, undoOfWrite(container.content, key));
    const box = new Box(value);
    this.#writes.set(box, { container, key, value });
    setChild(container.content, key, box);
  }

  /** Makes the commit store a copy of the container's proxy instead of its content. */
  replace(container: Container): void {
    container.status = 'pinned';
    if (container.parent !== null && isInPlace(container))
      this.write(container.parent, container.path.key, container.proxy);
  }

  /** `undo`: null if the change cannot be undone in place. */
  beforeChange(container: Container, undo: (() => void) | null): void {
    this.checkOpen(container);
    if (this.#isReadOnly) throw valueError(container.path, 'cannot be changed by a query. Copy it, or use a command.');
    if (undo === null) this.#undoSteps = null;
    else this.#undoSteps?.push(undo);
  }

  checkOpen({ path }: Container): void {
    if (this.#hasEnded) throw valueError(path, 'was used after its command or query had returned.');
  }

  /** Replaces each box that is still in its place. If a value is wrong, it throws before it has replaced any. */
  commit(): void {
    const store: Copy = (value, path) => this.#tryToMove(value, path) ?? toStored(value, path, store);
    const checked: Write[] = [];
    for (const [box, { container, key, value }] of this.#writes) {
      const { content, path } = container;
      if (getChild(content, key) !== box) continue;
      checked.push({ container, key, value: store(value, childPath(path, content, key)) });
    }
    for (const { container, key, value } of checked) setChild(container.content, key, value);
  }

  /** Returns false if the draft must be dropped instead. */
  undo(): boolean {
    for (const step of this.#undoSteps?.reverse() ?? []) step();
    return this.#undoSteps !== null;
  }

  end(): void {
    this.#hasEnded = true;
  }

  #open(content: object, parent: Container | null, path: Path): object {
    const container: Container = { content, parent, path, proxy: null, status: 'movable' };
    container.proxy = this.#createProxy(container, this);
    this.#containers.set(content, container).set(container.proxy, container);
    return container.proxy;
  }

  /** A part of the state that has left its place needs no copy, unless its greater depth must be checked. */
  #tryToMove(value: unknown, path: Path): object | undefined {
    const container = this.#containers.get(value);
    if (container?.status !== 'movable' || path.depth > container.path.depth || !detach(container)) return undefined;
    container.status = 'moved';
    return container.content;
  }
}

/** Whether the state no longer contains the container. If so, the ancestors that still hold it can no longer move. */
function detach(container: Container): boolean {
  const { parent } = container;
  if (!isInPlace(container)) return true;
  if (parent === null || parent.status === 'moved' || !detach(parent)) return false;
  parent.status = 'pinned';
  return true;
}

function isInPlace({ content, parent, path }: Container): boolean {
  return parent === null || getChild(parent.content, path.key) === content;
}

export function toStored(value: unknown, path: Path, storeChild: Copy = toStored): unknown {
  if (isPrimitive(value)) return value;
  const kind = kindOf(value, path);
  const isCollection = kind === 'Map' || kind === 'Set';
  const isDraftable = isCollection
    ? [...(value as Set<unknown>).keys()].every(isPrimitive)
    : kind === 'Object' || kind === 'Array';
  return isDraftable ? copyValue(value, path, storeChild) : new Box(copyValue(value, path));
}

export function fromStored(stored: unknown, path: Path): unknown {
  return copyValue(stored instanceof Box ? stored.value : stored, path, fromStored);
}

function getChild(content: object, key: unknown): unknown {
  return content instanceof Map ? content.get(key) : (content as Record<string, unknown>)[key as string];
}

function setChild(content: object, key: unknown, value: unknown): void {
  if (content instanceof Map) content.set(key, value);
  else (content as Record<string, unknown>)[key as string] = value;
}

function undoOfWrite(content: object, key: unknown): () => void {
  if (content instanceof Map ? content.has(key) : Object.hasOwn(content, key as string)) {
    const before = getChild(content, key);
    return () => setChild(content, key, before);
  }
  if (content instanceof Map) return () => void content.delete(key);
  if (Array.isArray(content)) return () => void (content.length = Number(key));
  return () => void Reflect.deleteProperty(content, key as string);
}
