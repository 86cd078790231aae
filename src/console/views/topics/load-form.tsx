/** Writes messages to a topic at a chosen rate, until it is stopped or its form is closed. */
import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { asFailure, pathOf, read, type ApiFailure } from '../../api.ts';
import { MAX_PER_SECOND, MAX_SIZE, nextBatch, NOTHING_SENT } from '../../state/load.ts';
import { whole } from '../../state/numbers.ts';
import { NumberField } from '../../components/fields.tsx';
import { FailureNote } from '../../components/panel.tsx';
import { useTopicSubjects } from './topic-subjects.ts';

const EVERY_MS = 100;
/** With a small `max.message.bytes`, one request becomes hundreds of batches. */
const WRITE_MS = 30_000;

export function LoadForm({ topic }: { readonly topic: string }): JSX.Element {
  const { subjects } = useTopicSubjects(topic);
  const [perSecond, setPerSecond] = useState('100');
  const [size, setSize] = useState('100');
  const [sent, setSent] = useState<number | null>(null);
  const [failure, setFailure] = useState<ApiFailure | null>(null);
  const running = useRef<AbortController | null>(null);
  const [runs, setRuns] = useState(false);
  const stop = (): void => {
    running.current?.abort();
    setRuns(false);
  };
  useEffect(() => stop, []);
  const start = async (): Promise<void> => {
    const { signal } = (running.current = new AbortController());
    const load = { perSecond: Number(perSecond), size: Number(size) };
    setRuns(true);
    setFailure(null);
    try {
      for (let progress = { ...NOTHING_SENT, atMs: performance.now() }; !signal.aborted;) {
        const { messages, next } = nextBatch(load, progress, performance.now());
        const request = { body: { messages, mustExist: true }, timeoutMs: WRITE_MS };
        if (messages.length > 0) await read(`${pathOf('topics', topic)}/messages`, request);
        progress = next;
        setSent(next.sent);
        await new Promise((resolve) => setTimeout(resolve, EVERY_MS));
      }
    } catch (error) {
      setFailure(asFailure(error));
      stop();
    }
  };
  return (
    <form
      class="panel"
      aria-label="Write many messages"
      onSubmit={(event) => {
        event.preventDefault();
        if (runs) stop();
        else void start();
      }}
    >
      <h2>Write many messages</h2>
      <div class="fields">
        <NumberField name="Per second" least={1} most={MAX_PER_SECOND} value={perSecond} onValue={setPerSecond} />
        <NumberField name="Bytes each" least={1} most={MAX_SIZE} value={size} onValue={setSize} />
        <button type="submit" class={runs ? 'danger' : ''}>
          {runs ? 'Stop' : 'Start'}
        </button>
      </div>
      <p class="note">
        {sent === null
          ? 'This ends when the form is closed.'
          : `${whole(sent)} messages written${runs ? ' so far' : ''}.`}
      </p>
      {subjects.value !== '' && (
        <p class="note warn">These messages have no schema, although the topic has a subject.</p>
      )}
      <FailureNote failure={failure} onDismiss={() => setFailure(null)} />
    </form>
  );
}
