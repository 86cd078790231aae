/** The scalar types of Protobuf. Their names are also the methods of protobufjs that read and write them. */

export const VARINT = 0;
const EIGHT_BYTES = 1;
export const WITH_LENGTH = 2;
export const GROUP_START = 3;
export const GROUP_END = 4;
const FOUR_BYTES = 5;

/** `code`: its number in a descriptor. `family`: a field may change between the types of one family. */
export const SCALARS = {
  double: { code: 1, wireType: EIGHT_BYTES, family: 'double' },
  float: { code: 2, wireType: FOUR_BYTES, family: 'float' },
  int64: { code: 3, wireType: VARINT, family: 'varint' },
  uint64: { code: 4, wireType: VARINT, family: 'varint' },
  int32: { code: 5, wireType: VARINT, family: 'varint' },
  fixed64: { code: 6, wireType: EIGHT_BYTES, family: 'fixed64' },
  fixed32: { code: 7, wireType: FOUR_BYTES, family: 'fixed32' },
  bool: { code: 8, wireType: VARINT, family: 'varint' },
  string: { code: 9, wireType: WITH_LENGTH, family: 'bytes' },
  bytes: { code: 12, wireType: WITH_LENGTH, family: 'bytes' },
  uint32: { code: 13, wireType: VARINT, family: 'varint' },
  sfixed32: { code: 15, wireType: FOUR_BYTES, family: 'fixed32' },
  sfixed64: { code: 16, wireType: EIGHT_BYTES, family: 'fixed64' },
  sint32: { code: 17, wireType: VARINT, family: 'zigzag' },
  sint64: { code: 18, wireType: VARINT, family: 'zigzag' },
} as const;

export type Scalar = keyof typeof SCALARS;

export function isScalar(type: string): type is Scalar {
  return Object.hasOwn(SCALARS, type);
}

/** Returns the shortest decimal for a float, so that 0.10000000149… is shown as the 0.1 that was sent. */
export function shortenFloat(value: number): number {
  for (let digits = 6; digits <= 9 && value !== 0; digits += 1) {
    const short = Number(value.toPrecision(digits));
    if (Math.fround(short) === value) return short;
  }
  return value;
}
