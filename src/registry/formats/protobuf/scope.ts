/** The tree of declared names. A name is looked up from the innermost scope outwards, as protoc does. */
import { InvalidSchema } from '../format.js';
import { MAX_DEPTH, MAX_PROTOBUF_NAME_LENGTH } from '../limits.js';
import type { EnumType, MessageType } from './types.js';

export class Scope {
  readonly fullName: string;
  readonly #parent: Scope | undefined;
  readonly #children = new Map<string, Scope>();
  readonly #depth: number;
  #isPackage = false;
  type: MessageType | EnumType | undefined;
  isExtension = false;

  constructor(parent?: Scope, name = '') {
    this.#parent = parent;
    this.#depth = parent === undefined ? 0 : parent.#depth + 1;
    this.fullName = this.#depth > 1 ? `${parent?.fullName ?? ''}.${name}` : name;
    if (this.fullName.length <= MAX_PROTOBUF_NAME_LENGTH && this.#depth <= MAX_DEPTH) return;
    const limits = `${MAX_PROTOBUF_NAME_LENGTH} characters or ${MAX_DEPTH} parts`;
    throw new InvalidSchema(`the name ${this.fullName.slice(0, 50)}… has more than ${limits}`);
  }

  declare(name: string): Scope {
    const child = new Scope(this, name);
    if (!isName(name)) throw new InvalidSchema(`${JSON.stringify(name)} is not a valid name`);
    if (this.#children.has(name)) throw new InvalidSchema(`${child.fullName} is declared twice`);
    this.#children.set(name, child);
    return child;
  }

  /** Several files can declare the same package. */
  enterPackage(name: string): Scope {
    return (name === '' ? [] : name.split('.')).reduce<Scope>((outer, part) => {
      const known = outer.#children.get(part);
      const inner = known !== undefined && known.#isPackage ? known : outer.declare(part);
      inner.#isPackage = true;
      return inner;
    }, this);
  }

  find(name: string, accepts: (found: Scope) => boolean): Scope | undefined {
    const isAbsolute = name.startsWith('.');
    return this.#search(name.split('.').slice(Number(isAbsolute)), isAbsolute, accepts);
  }

  findType(name: string): MessageType | EnumType | undefined {
    return this.find(name, (found) => found.type !== undefined)?.type;
  }

  #search(parts: readonly string[], isAbsolute: boolean, accepts: (found: Scope) => boolean): Scope | undefined {
    const found = isAbsolute && this.#parent !== undefined ? undefined : this.#descend(parts, 0);
    if (found !== undefined && accepts(found)) return found;
    return this.#parent === undefined ? undefined : this.#parent.#search(parts, isAbsolute, accepts);
  }

  #descend(parts: readonly string[], index: number): Scope | undefined {
    if (index === parts.length) return this;
    const child = this.#children.get(parts[index] ?? '');
    return child === undefined ? undefined : child.#descend(parts, index + 1);
  }
}

export function isName(name: string): boolean {
  return /^[A-Za-z_]\w*$/.test(name);
}
