/** What the row of a type without children says. Types only. */

export type Part = string | number | bigint | Uint8Array;

export interface LeafType<Value extends object = object> {
  /** That of its class. Snapshots, entries and hashes have it. */
  readonly name: string;
  /** The first format that stores it. A released format gains no type, so a new row needs a new format. */
  readonly format: 1 | 5;
  /** Calls share such a value with the state. It cannot be a key, since a `Map` would compare its identity. */
  readonly isImmutable?: true;
  /** Also for a value of another realm, such as Jest's. It is asked only if the value's class has this name. */
  is(value: object): boolean;
  /** Always a new object, since an encoding shows which objects are the same one. */
  copy(value: Value): Value;
  /** Equal for equal values, and only for those. They are stored and hashed, so they must never change. */
  toParts(value: Value): readonly Part[];
  /** Absent for the types of format 1, whose stored form is that of devalue. */
  fromParts?(parts: readonly Part[]): Value;
  /** Absent: the hash is that of the name and the parts. */
  hash?(value: Value): number;
  /** Absent: an array of its elements. */
  toJson?(value: Value): unknown;
}
