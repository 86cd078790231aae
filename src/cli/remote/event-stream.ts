/** Reads server-sent events from pieces of any size. */
import { createParser } from 'eventsource-parser';

export interface ServerEvent {
  event: string;
  /** The id of the last event that had one. Empty before the first. */
  id: string;
  data: string;
}

export async function* readEvents(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<ServerEvent, void, void> {
  const decoder = new TextDecoder();
  const events: ServerEvent[] = [];
  let id = '';
  const parser = createParser({
    onEvent(message) {
      id = message.id ?? id;
      events.push({ event: message.event ?? 'message', id, data: message.data });
    },
  });
  for await (const piece of pieces) {
    parser.feed(decoder.decode(piece, { stream: true }));
    yield* events.splice(0);
  }
}
