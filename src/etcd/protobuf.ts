/**
 * The part of Protocol Buffers that etcd's messages need: integers as varints, and length-delimited bytes, strings and
 * messages. Fields of other types are skipped.
 */

type FieldValue = number | string | Uint8Array;

const VARINT = 0;
const FIXED_64 = 1;
const WITH_LENGTH = 2;
const FIXED_32 = 5;

/** Encodes a message from its fields by number. Undefined ones are left out. */
export function encodeMessage(...fields: readonly (readonly [field: number, value: FieldValue | undefined])[]): Buffer {
  const parts: Uint8Array[] = [];
  for (const [field, value] of fields) {
    if (value === undefined) continue;
    if (typeof value === 'number') {
      parts.push(encodeVarint(field * 8 + VARINT), encodeVarint(value));
    } else {
      const bytes = typeof value === 'string' ? Buffer.from(value) : value;
      parts.push(encodeVarint(field * 8 + WITH_LENGTH), encodeVarint(bytes.length), bytes);
    }
  }
  return Buffer.concat(parts);
}

function encodeVarint(value: number): Uint8Array {
  const bytes: number[] = [];
  let rest = value;
  for (; rest > 0x7f; rest = Math.floor(rest / 0x80)) bytes.push((rest % 0x80) + 0x80);
  return Uint8Array.from([...bytes, rest]);
}

/** The fields of a received message. As in the specification, an absent field reads as 0 or as empty. */
export class Message {
  readonly #fields = new Map<number, (number | Buffer)[]>();

  /** Throws `RangeError` for bytes that are not a whole message. */
  constructor(bytes: Buffer) {
    let position = 0;
    const varint = (): number => {
      let value = 0;
      for (let scale = 1; ; scale *= 0x80) {
        const byte = bytes.readUInt8(position);
        position += 1;
        value += (byte % 0x80) * scale;
        if (byte < 0x80) return value;
      }
    };
    const take = (length: number): Buffer => {
      position += length;
      if (position > bytes.length) throw new RangeError('a Protobuf message ends within a field');
      return bytes.subarray(position - length, position);
    };
    while (position < bytes.length) {
      const tag = varint();
      const field = Math.floor(tag / 8);
      switch (tag % 8) {
        case VARINT:
          this.#add(field, varint());
          break;
        case WITH_LENGTH:
          this.#add(field, take(varint()));
          break;
        case FIXED_64:
          take(8);
          break;
        case FIXED_32:
          take(4);
          break;
        default:
          throw new RangeError(`a Protobuf field has the unknown wire type ${tag % 8}`);
      }
    }
  }

  /** Reads a varint field, exact up to 2 ** 53. */
  number(field: number): number {
    const value = this.#fields.get(field)?.at(-1);
    return typeof value === 'number' ? value : 0;
  }

  bytes(field: number): Buffer {
    return this.#all(field).at(-1) ?? Buffer.alloc(0);
  }

  text(field: number): string {
    return this.bytes(field).toString();
  }

  /** Reads a repeated message field. */
  messages(field: number): Message[] {
    return this.#all(field).map((bytes) => new Message(bytes));
  }

  message(field: number): Message {
    return new Message(this.bytes(field));
  }

  has(field: number): boolean {
    return this.#fields.has(field);
  }

  #all(field: number): Buffer[] {
    return (this.#fields.get(field) ?? []).filter((value) => typeof value !== 'number');
  }

  #add(field: number, value: number | Buffer): void {
    const values = this.#fields.get(field);
    if (values === undefined) this.#fields.set(field, [value]);
    else values.push(value);
  }
}
