/**
 * The messages of `messages.txt`, as Apache Kafka's client encodes them, are read and written alike here: every field
 * of every API in every version. `RecordMessages.java` writes that file.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { APIS } from '../../../src/kafka/broker/apis/handlers.ts';
import { ByteReader, ByteWriter } from '../../../src/kafka/protocol/bytes.ts';
import type { Fields } from '../../../src/kafka/protocol/fields.ts';
import { readRecorded, type Values } from './recorded.ts';

const test = suite('kafka codec');

/** Bytes are Base64 in JSON; what a version does not have is absent in the message that is read. */
function withBytes(fields: Fields, values: Values): Values {
  return Object.fromEntries(
    Object.entries(fields).map(([name, { kind, members, absent }]) => {
      const value = values[name];
      if (value === undefined) return [name, absent];
      if (kind === 'bytes') return [name, new Uint8Array(Buffer.from(value as string, 'base64'))];
      if (members === undefined) return [name, value];
      if (kind === 'structure') return [name, withBytes(members, value as Values)];
      return [name, (value as Values[]).map((each) => withBytes(members, each))];
    }),
  );
}

/** Bytes as texts: a Buffer and a Uint8Array of the same bytes are the same here. */
function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex');
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, plain(each)]));
}

for (const { key, version, kind, bytes, values } of readRecorded()) {
  const api = must(APIS.get(key), `API ${key}`);
  test(`${api.name} ${version}, ${kind}`, () => {
    const codec = kind === 'request' ? api.request(version) : api.response(version);
    const wanted = withBytes(kind === 'request' ? api.requestFields : api.responseFields, values);
    const reader = new ByteReader(bytes);
    const read = codec.read(reader);
    assert.equal(plain(read), plain(wanted));
    assert.is(reader.left, 0);
    const writer = new ByteWriter();
    codec.write(writer, wanted);
    assert.is(Buffer.concat(writer.finish()).toString('hex'), bytes.toString('hex'));
  });
}

test('every API that is served has recorded messages', () => {
  assert.equal(new Set(readRecorded().map(({ key }) => key)), new Set(APIS.keys()));
});

test.run();
