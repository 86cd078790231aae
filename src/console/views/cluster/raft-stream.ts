/**
 * Follows the messages of Raft on a stream of their own. The stream and its rows outlive the diagram's view, since a
 * user leaves that view to write.
 */
import { createParser } from 'eventsource-parser';
import { useEffect, useState } from 'preact/hooks';
import type { RecordedItem } from '../../../consensus/transport/link-items.ts';
import { ask } from '../../api.ts';
import { Sequence, type Row } from '../../state/sequence.ts';
import { watch } from '../../store.ts';
import { authorization } from '../../token.ts';

const RETRY_MS = 1_000;
const DRAW_INTERVAL_MS = 100;
/** When one stream replaces another, the former gets this long to deliver what precedes the new one. */
const OVERLAP_MS = 250;

let sequence = new Sequence();
/** Null while the diagram is hidden. */
let wantedPath: string | null = null;
/** The oldest comes first. */
const streams: AbortController[] = [];
/** The one that adds rows. */
let openStream: AbortController | null = null;
let lastAt = 0;

document.addEventListener('visibilitychange', restart);
// What an earlier token has read must not show while the next one is tried.
watch(({ connection }) => {
  if (connection.kind !== 'tokenNeeded') return;
  sequence = new Sequence();
  followPath(null);
});

export function useSequence(withHeartbeats: boolean): readonly Row[] {
  const [rows, setRows] = useState<readonly Row[]>(sequence.rows.slice());
  useEffect(() => followPath(`/v1/events?include=raft${withHeartbeats ? ',heartbeats' : ''}`), [withHeartbeats]);
  useEffect(() => {
    const draw = (drawn: readonly Row[]): readonly Row[] =>
      drawn.length === sequence.rows.length && sequence.rows.every((row, at) => row === drawn[at])
        ? drawn
        : [...sequence.rows];
    const timer = setInterval(() => setRows(draw), DRAW_INTERVAL_MS);
    return () => clearInterval(timer);
  }, []);
  return rows;
}

/** Null ends the stream, and keeps the rows. */
export function followPath(path: string | null): void {
  if (path === wantedPath) return;
  wantedPath = path;
  restart();
}

function restart(): void {
  if (wantedPath === null || document.visibilityState === 'hidden') {
    for (const stream of streams.splice(0)) stream.abort();
    return;
  }
  const stream = new AbortController();
  streams.push(stream);
  void follow(wantedPath, stream);
}

/** The page's own stream explains a lost connection, so this one only reconnects. */
async function follow(path: string, stream: AbortController): Promise<void> {
  const { signal } = stream;
  while (!signal.aborted) {
    try {
      const { body } = await ask(path, { headers: authorization(), signal });
      const knownUntil = await takeOver(stream);
      const parser = createParser({
        onEvent({ event, data }) {
          const item = JSON.parse(data) as RecordedItem;
          if ((event !== 'raft' && event !== 'fault') || item.at <= knownUntil) return;
          lastAt = item.at;
          sequence.add(item);
        },
      });
      const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
      for (let read = await reader?.read(); read?.done === false; read = await reader?.read()) parser.feed(read.value);
    } catch {
      // It tries again below.
    }
    if (openStream === stream) openStream = null;
    await sleep(RETRY_MS);
  }
}

/** Ends the earlier streams. Resolves with the time up to which one of them has delivered the items. */
async function takeOver(stream: AbortController): Promise<number> {
  if (openStream !== null) await sleep(OVERLAP_MS);
  stream.signal.throwIfAborted();
  const isSeamless = openStream !== null;
  for (const earlier of streams.splice(0, streams.indexOf(stream))) earlier.abort();
  openStream = stream;
  if (!isSeamless) sequence.noteGap();
  return isSeamless ? lastAt : 0;
}

function sleep(durationMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, durationMs));
}
