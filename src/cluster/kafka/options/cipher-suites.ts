/** Turns the names that Java and the IANA have for cipher suites into those of OpenSSL. */
import { createSecureContext } from 'node:tls';

const OF_TLS_1_3 = /^TLS_(AES_128_GCM_SHA256|AES_256_GCM_SHA384|CHACHA20_POLY1305_SHA256)$/;
const OF_TLS_1_2 =
  /^TLS_(?:(ECDHE_ECDSA|ECDHE_RSA|DHE_RSA)|RSA)_WITH_(AES_(?:128|256)_(?:CBC_SHA\d*|GCM_SHA\d+)|CHACHA20_POLY1305_SHA256)$/;
/** Java accepts these names too, but never uses them with its defaults or the usual key types. */
const UNUSED =
  /^(TLS|SSL)_(RSA|DHE?_(RSA|DSS|anon)|ECDHE?_(RSA|ECDSA|anon)|KRB5)(_EXPORT)?_WITH_(NULL|RC4_(40|128)|DES(40)?_CBC|3DES_EDE_CBC|AES_(128|256)_(CBC|GCM)|CHACHA20_POLY1305)_(MD5|SHA|SHA256|SHA384)$|^TLS_EMPTY_RENEGOTIATION_INFO_SCSV$/;

interface CipherSuite {
  readonly name: string;
  readonly version: 'TLSv1.2' | 'TLSv1.3';
}

/** `unknown`: Java would refuse the name. `unused`: it is never offered here. */
export function findCipherSuite(javaName: string): CipherSuite | 'unknown' | 'unused' {
  if (OF_TLS_1_3.test(javaName)) return { name: javaName, version: 'TLSv1.3' };
  const [, exchange, cipher = ''] = OF_TLS_1_2.exec(javaName) ?? [];
  const short = cipher.replace('AES_', 'AES').replace('_CBC', '').replace('POLY1305_SHA256', 'POLY1305');
  const name = (exchange === undefined ? short : `${exchange}_${short}`).replaceAll('_', '-');
  if (name !== '' && isAvailable(name)) return { name, version: 'TLSv1.2' };
  return UNUSED.test(javaName) ? 'unused' : 'unknown';
}

/** `getCiphers()` may leave out suites that work, such as those with DHE. */
function isAvailable(name: string): boolean {
  try {
    createSecureContext({ ciphers: name });
    return true;
  } catch {
    return false;
  }
}
