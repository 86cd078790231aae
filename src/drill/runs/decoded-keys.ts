/** Decodes the recorded keys that have a schema in the registry. The record has them in hexadecimal. */
import type { Cluster } from '../../cluster/cluster.ts';
import { kafkaInternals } from '../../cluster/kafka/internals.ts';
import { decodedJson } from '../../base/text/exact-json.ts';
import { writesOf, type Recording } from '../recording.ts';

type Keyed = Required<Pick<Recording, 'requests' | 'calls'>>;

/** A whole key in the registry's wire format: the byte 0, the id of a schema in four bytes, and the data. */
const WIRE_FORMAT = /^0x00(?:[\da-f]{2}){4,}$/;
const MAX_KEYS = 1_000;

/** A key that cannot be decoded stays as it is. */
export async function withDecodedKeys(cluster: Cluster, { requests, calls }: Keyed): Promise<Keyed> {
  // A reset empties the registry, so the id in an earlier key may now belong to another schema.
  const resetAt = calls.findLast(({ name }) => name === 'reset')?.at ?? 0;
  const keys = [
    ...writesOf({ requests }).flatMap(({ request, keys: own = [] }) => (request.at < resetAt ? [] : own)),
    ...calls.flatMap(({ at, sent = [] }) => (at < resetAt ? [] : sent.map(({ key }) => key))),
  ];
  const encoded = [...new Set(keys)].filter((key): key is string => key !== null && WIRE_FORMAT.test(key));
  if (encoded.length === 0) return { requests, calls };
  // The cluster may have no registry, or the test may have stopped it.
  const texts = await decodeAll(cluster, encoded.slice(0, MAX_KEYS)).catch(() => new Map<string, string>());
  const shown = (key: string | null, at: number): string | null =>
    key === null || at < resetAt ? key : (texts.get(key) ?? key);
  return {
    requests: requests.map((request) => ({
      ...request,
      batches: request.batches.map((batch) => ({
        ...batch,
        keys: (batch.keys ?? []).map((key) => shown(key, request.at)),
      })),
    })),
    calls: calls.map(({ sent, ...call }) => ({
      ...call,
      ...(sent !== undefined && { sent: sent.map((each) => ({ ...each, key: shown(each.key, call.at) })) }),
    })),
  };
}

async function decodeAll(cluster: Cluster, keys: readonly string[]): Promise<Map<string, string>> {
  const texts = new Map<string, string>();
  const ask = kafkaInternals.get(cluster)?.registry.reach();
  if (ask === undefined) return texts;
  const { SchemaCodec } = await import('../../kafka/registry/codec.ts');
  const codec = new SchemaCodec(ask);
  for (const key of keys) {
    const decoded = await codec.decode(Buffer.from(key.slice('0x'.length), 'hex'), null, '');
    if ('value' in decoded)
      texts.set(key, typeof decoded.value === 'string' ? decoded.value : decodedJson(decoded.value));
  }
  return texts;
}
