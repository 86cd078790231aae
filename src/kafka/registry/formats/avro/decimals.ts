/** Converts Avro decimals to and from strings such as "12.50". Their bytes are an integer in two's complement. */
import { isInt, Numeral } from '../json-text.ts';
import type { AvroType } from './types.ts';

/** Longer decimals stay bytes, since formatting takes superlinear time in the number of digits. */
const MAX_BYTES = 128;
const MAX_DIGITS = 300;
const DECIMAL = /^(-?)(\d{1,300})(?:\.(\d+))?(?:e([+-]?\d{1,3}))?$/i;

/** The digits after the point. Null: the type is not a decimal. */
export function scaleOf({ properties }: AvroType): number | null {
  const scale = properties.has('scale') ? properties.get('scale') : new Numeral('0');
  if (properties.get('logicalType') !== 'decimal' || !(scale instanceof Numeral)) return null;
  return Number.isInteger(scale.value) && scale.value >= 0 && scale.value <= MAX_DIGITS ? scale.value : null;
}

/** Whether the type is a valid decimal, whose precision covers its scale and fits into its bytes. */
export function isDecimal(type: AvroType): boolean {
  const scale = scaleOf(type);
  const precision = type.properties.get('precision');
  if (scale === null || !isInt(precision) || precision.value < Math.max(1, scale)) return false;
  return 'size' in type ? precision.value <= Math.log10(2) * (8 * type.size - 1) : type.typeName === 'bytes';
}

/** The digits in all. A type that is no valid decimal has no limit. */
export function precisionOf(type: AvroType): number {
  return isDecimal(type) ? (type.properties.get('precision') as Numeral).value : Infinity;
}

export function decimalText(bytes: Buffer, scale: number): string | null {
  if (bytes.length === 0 || bytes.length > MAX_BYTES) return null;
  const whole = BigInt.asIntN(8 * bytes.length, BigInt(`0x${bytes.toString('hex')}`));
  const digits = String(whole < 0n ? -whole : whole).padStart(scale + 1, '0');
  const point = digits.length - scale;
  return `${whole < 0n ? '-' : ''}${digits.slice(0, point)}${scale > 0 ? '.' : ''}${digits.slice(point)}`;
}

/** Returns null if the text is not a decimal, or has more digits than the type. */
export function decimalBytes(text: string, scale: number, type: AvroType): Buffer | null {
  const size = 'size' in type ? type.size : null;
  const whole = unscaledValue(text, scale);
  if (whole === null || String(whole).replace('-', '').length > precisionOf(type)) return null;
  let length = size ?? 1;
  while (size === null && BigInt.asIntN(8 * length, whole) !== whole) length += 1;
  if (length > MAX_BYTES || BigInt.asIntN(8 * length, whole) !== whole) return null;
  const digits = BigInt.asUintN(8 * length, whole).toString(16);
  return Buffer.from(digits.padStart(2 * length, '0'), 'hex');
}

/** Null if digits would be lost. The text may have an exponent, as that of the number 0.00000001 has. */
function unscaledValue(text: string, scale: number): bigint | null {
  const [, sign = '', before, after = '', exponent = '0'] = DECIMAL.exec(text) ?? [];
  if (before === undefined) return null;
  const end = Math.max(0, before.length + Number(exponent) + scale);
  const digits = (before + after).padEnd(end, '0');
  return /[^0]/.test(digits.slice(end)) ? null : BigInt(`${sign}0${digits.slice(0, end)}`);
}
