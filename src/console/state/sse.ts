/** Parses server-sent events from a stream of text, as defined in the HTML standard. `feed.ts` reads the stream. */

export interface ServerEvent {
  readonly event: string;
  readonly data: string;
}

/** The returned function accepts pieces of any size, and returns the events that are complete. */
export function createEventReader(): (text: string) => ServerEvent[] {
  let rest = '';
  return (text) => {
    const blocks = `${rest}${text}`.split('\n\n');
    rest = blocks.pop() ?? '';
    return blocks.flatMap(readBlock);
  };
}

/** Comments and ids without data are not events. */
function readBlock(block: string): ServerEvent[] {
  let event = 'message';
  const data: string[] = [];
  for (const line of block.split('\n')) {
    if (line.startsWith('event: ')) event = line.slice('event: '.length);
    else if (line.startsWith('data: ')) data.push(line.slice('data: '.length));
  }
  return data.length === 0 ? [] : [{ event, data: data.join('\n') }];
}
