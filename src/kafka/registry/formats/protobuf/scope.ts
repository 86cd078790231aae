/** The tree of declared names. A name is looked up from the innermost scope outwards. */
import { InvalidSchema } from '../format.ts';
import { MAX_DEPTH, MAX_PROTOBUF_NAME_LENGTH } from '../limits.ts';
import type { Field } from './file.ts';
import { isScalar } from './scalars.ts';
import type { EnumType, MessageType } from './types.ts';

export class Scope {
  readonly fullName: string;
  readonly #parent: Scope | undefined;
  readonly #children = new Map<string, Scope>();
  readonly #depth: number;
  type: MessageType | EnumType | undefined;
  extension: Field | undefined;

  constructor(parent?: Scope, name = '') {
    this.#parent = parent;
    this.#depth = parent === undefined ? 0 : parent.#depth + 1;
    this.fullName = this.#depth > 1 ? `${parent?.fullName ?? ''}.${name}` : name;
    if (this.fullName.length <= MAX_PROTOBUF_NAME_LENGTH && this.#depth <= MAX_DEPTH) return;
    const limits = `${MAX_PROTOBUF_NAME_LENGTH} characters or ${MAX_DEPTH} parts`;
    throw new InvalidSchema(`the name ${this.fullName.slice(0, 50)}… has more than ${limits}`);
  }

  /** Creates the scope if it is new. Several files can declare the same package, and even the same type. */
  enter(name: string): Scope {
    return (name === '' ? [] : name.split('.')).reduce<Scope>(
      (outer, part) => outer.#children.getOrInsertComputed(part, () => new Scope(outer, part)),
      this,
    );
  }

  findType(name: string): MessageType | EnumType | undefined {
    return isScalar(name) ? undefined : this.#find(name, (found) => found.type !== undefined)?.type;
  }

  findExtension(name: string): Scope | undefined {
    return this.#find(name, (found) => found.extension !== undefined);
  }

  /** The fully qualified name of a type. The name of a scalar or unknown type is returned unchanged. */
  complete(name: string): string {
    const type = this.findType(name);
    return type === undefined ? name : `.${type.fullName}`;
  }

  #find(name: string, accepts: (found: Scope) => boolean): Scope | undefined {
    const isAbsolute = name.startsWith('.');
    return this.#search(name.split('.').slice(Number(isAbsolute)), isAbsolute, accepts);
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
