/**
 * Keystores and truststores as Java and OpenSSL write them, and whom brokers and clients then trust. `make-stores.sh`
 * writes them.
 */
import { X509Certificate } from 'node:crypto';
import { readFileSync, rmSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { readClientSecurity } from '../../../src/cli/input/client-properties.ts';
import { Connection, type TlsOptions } from '../../../src/kafka/client/connection.ts';
import { readKeystore, readTruststore } from '../../../src/kafka/client/stores/read-stores.ts';
import { UnreadableStore } from '../../../src/kafka/client/stores/store.ts';
import { withCluster } from '../../support/clusters.ts';
import { apiVersions } from '../../support/kafka/kafka-client.ts';

const test = suite('keystores and truststores');
const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const file = (name: string): Buffer => readFileSync(pathOf(name));
const ofStore = 'store-secret';
const ofKey = 'key-secret';

function namesIn(pem: string): string {
  return pem
    .split(/(?=-----BEGIN)/)
    .map((block) => new X509Certificate(block).subject.slice(3))
    .join();
}

test('a keystore gives its key and its chain', () => {
  for (const [name, passwords, owner] of [
    ['broker.jks', { ofStore, ofKey }, 'broker'],
    ['broker.p12', { ofStore, ofKey }, 'broker'],
    ['openssl.p12', { ofStore: 'sécret', ofKey: undefined }, 'alice'],
    ['legacy.p12', { ofStore: undefined, ofKey: 'sécret' }, 'alice'],
  ] as const) {
    const { cert, key } = readKeystore(file(name), passwords);
    assert.is(namesIn(cert), `${owner},issuing`, name);
    assert.ok(file(`${owner}.pem`).includes(key), name);
  }
});

test('a truststore gives its entries, and of a chain only the first certificate', () => {
  assert.is(namesIn(readTruststore(file('trust.p12'), ofStore)), 'issuing,other');
  assert.equal(
    namesIn(readTruststore(file('trust.jks'), undefined))
      .split(',')
      .sort(),
    ['issuing', 'other'],
  );
  assert.is(namesIn(readTruststore(file('broker.jks'), ofStore)), 'broker');
  assert.is(namesIn(readTruststore(file('legacy.p12'), 'sécret')), 'alice');
});

test('a store that cannot be read gets its reason', () => {
  const mixed = Buffer.concat([file('root.pem'), file('bob.pem')]);
  for (const [bytes, passwords, reason] of [
    [file('broker.jks'), { ofStore: 'wrong', ofKey }, /has a different password/],
    [file('legacy.p12'), { ofStore: 'wrong', ofKey }, /has a different password/],
    [file('legacy.p12'), { ofStore: undefined, ofKey: undefined }, /needs a password/],
    [file('broker.jks'), { ofStore, ofKey: 'wrong' }, /ssl.key.password does not open/],
    [file('broker.jks'), { ofStore, ofKey: undefined }, /needs ssl.key.password/],
    [file('trust.jks'), { ofStore, ofKey }, /has no private key/],
    [file('root.pem'), { ofStore, ofKey }, /has no private key/],
    [mixed, { ofStore, ofKey }, /does not belong/],
    [file('broker.jks').subarray(0, -30), { ofStore, ofKey }, /is damaged: it begins as JKS/],
    [file('broker.p12').subarray(0, -30), { ofStore, ofKey }, /is damaged: it begins as PKCS12/],
    [new X509Certificate(file('root.pem')).raw, { ofStore, ofKey }, /is not in one of the formats/],
    [Buffer.alloc(0), { ofStore, ofKey }, /is empty/],
  ] as const) {
    const isTold = (error: Error): boolean => error instanceof UnreadableStore && reason.test(error.message);
    assert.throws(() => readKeystore(bytes, passwords), isTold, String(reason));
  }
});

async function connects(address: string, tls: TlsOptions): Promise<boolean> {
  const connection = await Connection.open(address, { tls }).catch(() => null);
  const response = await connection?.ask(apiVersions, {}, 0).catch(() => undefined);
  connection?.close();
  return response !== undefined;
}

test('every certificate of a truststore is trusted, and no other', async () => {
  const config = {
    listeners: 'SSL://127.0.0.1:0,OWN://127.0.0.1:0',
    'listener.security.protocol.map': 'SSL:SSL,OWN:SSL',
    'ssl.keystore.location': pathOf('broker.jks'),
    'ssl.keystore.password': ofStore,
    'ssl.key.password': ofKey,
    'ssl.client.auth': 'required',
    'ssl.truststore.location': pathOf('trust.jks'),
    'listener.name.own.ssl.client.auth': 'requested',
    'listener.name.own.ssl.truststore.location': pathOf('bob.pem'),
  };
  const folder = mkdtempSync(join(tmpdir(), 'conclave-stores-'));
  const properties = [
    'security.protocol=SSL',
    `ssl.truststore.location=${pathOf('trust.jks')}`,
    `ssl.keystore.location=${pathOf('legacy.p12')}`,
    'ssl.keystore.password=s\\u00e9cret',
  ];
  writeFileSync(join(folder, 'client'), properties.join('\n'));
  const alice =
    (await readClientSecurity(join(folder, 'client')).finally(() => rmSync(folder, { recursive: true }))).tls ?? {};
  const as = (name: string): TlsOptions => ({ ca: file('root.pem'), cert: file(name), key: file(name) });
  const clients = [
    alice,
    as('bob.pem'),
    as('other.pem'),
    { ca: file('broker.pem') },
    { ...as('bob.pem'), ca: file('other.pem') },
  ];
  await withCluster('trust', { nodes: 1, brokers: { config } }, async (cluster) => {
    const admitted = cluster
      .broker(1)
      .listeners.map(({ address }) => Promise.all(clients.map((tls) => connects(address, tls))));
    assert.equal(await Promise.all(admitted), [
      [true, true, true, false, false],
      [false, true, false, true, false],
    ]);
  });
});

test.run();
