/** Recognises the messages of one cluster in another, where they have other offsets. */
import type { ReadMessage } from '../client/reading.ts';

export function areEqual(one: ReadMessage, other: ReadMessage): boolean {
  return (
    one.timestamp === other.timestamp &&
    areSameBytes(one.key, other.key) &&
    areSameBytes(one.value, other.value) &&
    one.headers.length === other.headers.length &&
    one.headers.every(([name, value], index) => {
      const [otherName, otherValue = null] = other.headers[index] ?? [];
      return name === otherName && areSameBytes(value, otherValue);
    })
  );
}

function areSameBytes(one: Uint8Array | null, other: Uint8Array | null): boolean {
  return one === null || other === null ? one === other : Buffer.compare(one, other) === 0;
}

/** Returns the offset in the target of the first message that is one of these. */
export async function findFirst(
  wanted: readonly ReadMessage[],
  target: AsyncIterable<ReadMessage>,
): Promise<number | null> {
  const byKey = new Map<string, ReadMessage[]>();
  for (const message of wanted) {
    const same = byKey.get(keyName(message));
    if (same === undefined) byKey.set(keyName(message), [message]);
    else same.push(message);
  }
  for await (const message of target) {
    if (byKey.get(keyName(message))?.some((each) => areEqual(each, message)) === true) return message.offset;
  }
  return null;
}

export function keyName({ key }: ReadMessage): string {
  return Buffer.from(key ?? []).toString('latin1');
}
