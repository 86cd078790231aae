/** Rewrites certificates and keys in the strict form of PEM that OpenSSL needs. Kafka accepts any spacing in them. */

const BLOCK = /-{5}BEGIN ([A-Z\d ]+)-{5}([^]*?)-{5}END \1-{5}/g;

/** Null: the text contains no certificate or key. Any text between them is dropped. */
export function strictPem(text: string): string | null {
  const blocks = Array.from(text.matchAll(BLOCK), ([whole, kind = '', body = '']) => {
    // An encrypted key in the old format has header lines, which must stay as they are.
    if (body.includes(':')) return `${whole}\n`;
    const lines = body.replace(/\\[nr]|\s/g, '').replace(/.{1,64}/g, '$&\n');
    return `-----BEGIN ${kind}-----\n${lines}-----END ${kind}-----\n`;
  });
  return blocks.length === 0 ? null : blocks.join('');
}
