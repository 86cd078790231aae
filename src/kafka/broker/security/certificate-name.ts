/**
 * The name under which Kafka knows a client with a certificate: its subject as Java writes it (RFC 2253), such as
 * `CN=alice,OU=shop,O=Example`. Node's own text has another order and other keywords, so this file reads the DER.
 */

/** Java writes all other attributes, such as `emailAddress`, with their number and in hexadecimal. */
const KEYWORDS: Readonly<Partial<Record<string, string>>> = {
  '2.5.4.3': 'CN',
  '2.5.4.6': 'C',
  '2.5.4.7': 'L',
  '2.5.4.8': 'ST',
  '2.5.4.9': 'STREET',
  '2.5.4.10': 'O',
  '2.5.4.11': 'OU',
  '0.9.2342.19200300.100.1.1': 'UID',
  '0.9.2342.19200300.100.1.25': 'DC',
};
const UTF8_STRING = 0x0c;
const BMP_STRING = 0x1e;
const VERSION = 0xa0;

interface Element {
  readonly tag: number;
  readonly content: Buffer;
  /** The complete DER element, including its tag and length. */
  readonly whole: Buffer;
}

/** `certificate`: DER that the TLS handshake has verified. */
export function subjectOf(certificate: Buffer): string {
  const [outer] = elementsIn({ content: certificate });
  const fields = elementsIn(elementsIn(outer)[0]).filter(({ tag }) => tag !== VERSION);
  // The serial number, the algorithm, the issuer and the validity come first.
  const parts = elementsIn(fields[4]).map((part) => elementsIn(part).map(attributeText).join('+'));
  return parts.reverse().join(',');
}

function attributeText(attribute: Element): string {
  const [type, value] = elementsIn(attribute);
  if (type === undefined || value === undefined) return '';
  const id = objectIdOf(type.content);
  const keyword = KEYWORDS[id];
  if (keyword === undefined) return `${id}=#${value.whole.toString('hex')}`;
  const escaped = textOf(value).replace(/[,=+<>#;"\\]/g, '\\$&');
  return `${keyword}=${escaped.replace(/^ +| +$/g, (spaces) => spaces.replaceAll(' ', '\\ '))}`;
}

function textOf({ tag, content }: Element): string {
  if (tag === BMP_STRING) return Buffer.from(content).swap16().toString('utf16le');
  return content.toString(tag === UTF8_STRING ? 'utf8' : 'latin1');
}

/** Decodes an OID. Each component has seven bits per byte, and the first one encodes two components. */
function objectIdOf(bytes: Buffer): string {
  const numbers: number[] = [];
  let value = 0;
  for (const byte of bytes) {
    value = value * 0x80 + (byte & 0x7f);
    if (byte >= 0x80) continue;
    numbers.push(value);
    value = 0;
  }
  const [both = 0, ...rest] = numbers;
  const first = Math.min(2, Math.floor(both / 40));
  return [first, both - first * 40, ...rest].join('.');
}

function elementsIn(parent: Pick<Element, 'content'> | undefined): Element[] {
  const elements: Element[] = [];
  for (let rest = parent?.content ?? Buffer.alloc(0); rest.length > 0;) {
    const size = rest.readUInt8(1);
    const start = size < 0x80 ? 2 : 2 + size - 0x80;
    const end = start + (size < 0x80 ? size : rest.readUIntBE(2, size - 0x80));
    elements.push({ tag: rest.readUInt8(0), content: rest.subarray(start, end), whole: rest.subarray(0, end) });
    rest = rest.subarray(end);
  }
  return elements;
}
