/** Follows the messages of Raft while their diagram is shown, on a stream of its own. */
import { createParser } from 'eventsource-parser';
import { useEffect, useState } from 'preact/hooks';
import type { LinkItem } from '../../../index.ts';
import { ask } from '../../api.ts';
import { Sequence, type Row } from '../../state/sequence.ts';
import { authorization } from '../../token.ts';

const RETRY_MS = 1_000;
const DRAW_INTERVAL_MS = 100;

export function useSequence(withHeartbeats: boolean): readonly Row[] {
  const [sequence] = useState(() => new Sequence());
  const [rows, setRows] = useState<readonly Row[]>([]);
  const isVisible = useVisibility();
  useEffect(() => {
    if (!isVisible) return undefined;
    const ending = new AbortController();
    let timer: number | undefined;
    const draw = (): void => {
      timer = undefined;
      setRows([...sequence.rows]);
    };
    void follow(`/v1/events?include=raft${withHeartbeats ? ',heartbeats' : ''}`, ending.signal, sequence, () => {
      timer ??= window.setTimeout(draw, DRAW_INTERVAL_MS);
    });
    return () => ending.abort();
  }, [sequence, isVisible, withHeartbeats]);
  return rows;
}

function useVisibility(): boolean {
  const [isVisible, setVisible] = useState(document.visibilityState !== 'hidden');
  useEffect(() => {
    const update = (): void => setVisible(document.visibilityState !== 'hidden');
    document.addEventListener('visibilitychange', update);
    return () => document.removeEventListener('visibilitychange', update);
  }, []);
  return isVisible;
}

/** The page's own stream explains a lost connection, so this one only reconnects. */
async function follow(path: string, signal: AbortSignal, sequence: Sequence, onChange: () => void): Promise<void> {
  while (!signal.aborted) {
    try {
      const { body } = await ask(path, { headers: authorization(), signal });
      sequence.noteGap();
      const parser = createParser({
        onEvent: ({ event, data }) => event === 'raft' && sequence.add(JSON.parse(data) as LinkItem),
      });
      const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
      for (let read = await reader?.read(); read?.done === false; read = await reader?.read()) {
        parser.feed(read.value);
        onChange();
      }
    } catch {
      // It tries again below.
    }
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}
