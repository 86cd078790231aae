/**
 * The list before the bytes of a message that says which message of the file it is: a count, and an index for each
 * level of nesting. All are zigzag varints. A single 0 stands for the first message.
 */
import protobuf from 'protobufjs';
import { InvalidData } from '../format.ts';
import type { LinkedFile } from './link.ts';
import type { MessageType } from './types.ts';

type Indexed = Pick<LinkedFile, 'messages' | 'scope'>;

/** The lowest byte with which a field can begin. As a count, it would announce four levels of nesting. */
const LOWEST_TAG = 8;

/** `name`: with or without the package. Without a name, it is the first message. */
export function writeIndexes(linked: Indexed, name?: string): { type: MessageType; prefix: Uint8Array } {
  const type = name === undefined ? linked.messages[0] : linked.scope.findType(name);
  const path = type?.kind === 'message' ? findPath(linked.messages, type) : undefined;
  if (type?.kind !== 'message' || path === undefined) {
    if (linked.messages.length === 0) throw new InvalidData('the schema declares no message');
    const names = linked.messages.slice(0, 10).map(({ fullName }) => fullName);
    throw new InvalidData(`the schema has no message ${JSON.stringify(name)}; use one such as ${names.join(', ')}`);
  }
  const writer = protobuf.Writer.create();
  for (const number of type === linked.messages[0] ? [0] : [path.length, ...path]) writer.sint32(number);
  return { type, prefix: writer.finish() };
}

function findPath(candidates: readonly MessageType[], type: MessageType): number[] | undefined {
  const index = candidates.findIndex((outer) => outer === type || type.fullName.startsWith(`${outer.fullName}.`));
  const found = candidates[index];
  if (found === undefined) return undefined;
  const rest = found === type ? [] : findPath(found.nested, type);
  return rest && [index, ...rest];
}

export function readIndexes(linked: Indexed, bytes: Uint8Array): { type: MessageType; body: Uint8Array } {
  const reader = protobuf.Reader.create(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
  const type = follow(linked.messages, reader);
  if (type !== undefined) return { type, body: bytes.subarray(reader.pos) };
  // @kafkajs/confluent-schema-registry writes no indexes at all.
  const [first] = linked.messages;
  if (first !== undefined && (bytes[0] ?? LOWEST_TAG) >= LOWEST_TAG) return { type: first, body: bytes };
  throw new InvalidData('the message indexes at the start of the data match no message type in the schema');
}

function follow(messages: readonly MessageType[], reader: protobuf.Reader): MessageType | undefined {
  try {
    const count = reader.sint32();
    let type = count < 0 ? undefined : pick(messages, count === 0 ? 0 : reader.sint32());
    for (let level = 1; level < count && type !== undefined; level += 1) type = pick(type.nested, reader.sint32());
    return type;
  } catch {
    return undefined;
  }
}

/**
 * Clients disagree on whether map entry messages count. No client sends a map entry, so an index that points at one was
 * counted without them.
 */
function pick(candidates: readonly MessageType[], index: number): MessageType | undefined {
  if (candidates[index]?.isMapEntry !== true) return candidates[index];
  const declared = candidates.filter((type) => !type.isMapEntry);
  return declared[index] ?? declared[index - (candidates.length - declared.length)];
}
