/** One message with its headers. The value is shown as text, as indented JSON, or as bytes. */
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { ServedMessage } from '../../service/served-messages.js';
import { asFailure, get, type ApiFailure } from '../api.js';
import { showValue, usualForm, visible, type Form } from '../state/message-text.js';
import { plural, whole } from '../state/numbers.js';
import { Hex } from './hex.js';

/** A browser takes long to lay out more. */
const FIRST_LENGTH = 20_000;
const MAX_LENGTH = 8_000_000;
/** Of a key or a header that is no text. */
const MAX_BYTES = 5_000;

const FORMS: readonly (readonly [form: Form, name: string])[] = [
  ['text', 'Text'],
  ['json', 'JSON'],
  ['hex', 'Hex'],
];

interface MessageViewProps {
  /** Where the service has the messages of the topic. */
  readonly path: string;
  readonly message: ServedMessage;
  readonly onClose: () => void;
}

export function MessageView({ path, message: listed, onClose }: MessageViewProps): JSX.Element {
  const { message, failure } = useWhole(path, listed);
  const { partition, offset, timestamp, key, keyBase64, headers, value, valueBytes } = message;
  const headersBase64 = new Map(Object.entries(message.headersBase64 ?? {}));
  const title = `Offset ${whole(offset)} of partition ${partition}`;
  return (
    <section class="editor message" aria-label={title}>
      <div class="table-head">
        <h3>{title}</h3>
        <span class="note">
          {new Date(timestamp).toISOString()}, {plural(valueBytes, 'byte')}
        </span>
        <button type="button" class="quiet" aria-label="Close the message" onClick={onClose}>
          ✕
        </button>
      </div>
      {failure !== null && (
        <p class="failure">
          <strong>{failure.code}</strong> {failure.message}
        </p>
      )}
      <dl class="message-fields">
        <dt>key</dt>
        <dd>{key === null ? <span class="note">none</span> : <Field text={key} base64={keyBase64} />}</dd>
        {Object.entries(headers).flatMap(([name, values]) => {
          const base64 = [headersBase64.get(name)].flat();
          return [values].flat().map((each, place) => (
            <>
              <dt key={`${name} ${place}`}>
                header <bdi>{visible(name)}</bdi>
              </dt>
              <dd>
                <Field text={each} base64={base64[place] ?? undefined} />
              </dd>
            </>
          ));
        })}
      </dl>
      {value === null ? (
        <p class="note">This message has no value.</p>
      ) : (
        <Value key={String(message.cut)} message={message} />
      )}
    </section>
  );
}

function Field({ text, base64 }: { readonly text: string; readonly base64: string | undefined }): JSX.Element {
  return base64 === undefined ? <bdi>{visible(text)}</bdi> : <Hex base64={base64} most={MAX_BYTES} />;
}

/** The list has only the beginning of long messages. */
function useWhole(
  path: string,
  listed: ServedMessage,
): { readonly message: ServedMessage; readonly failure: ApiFailure | null } {
  const [message, setMessage] = useState(listed);
  const [failure, setFailure] = useState<ApiFailure | null>(null);
  useEffect(() => {
    if (listed.cut !== true) return;
    const { partition, offset } = listed;
    get<ServedMessage[]>(`${path}?partition=${partition}&offset=${offset}&limit=1`).then(
      ([found]) => {
        if (found?.offset === offset) setMessage(found);
      },
      (error: unknown) => {
        setFailure(asFailure(error));
      },
    );
  }, []);
  return { message, failure };
}

function Value({ message }: { readonly message: ServedMessage }): JSX.Element {
  const [form, setForm] = useState(usualForm(message));
  const [most, setMost] = useState(FIRST_LENGTH);
  const shown = showValue(message, form, most);
  return (
    <>
      <div class="deeds" role="radiogroup" aria-label="Form of the value">
        {FORMS.map(([each, name]) => (
          <label key={each} class="choice">
            <input
              type="radio"
              name="form"
              checked={form === each}
              onChange={() => {
                setForm(each);
                setMost(FIRST_LENGTH);
              }}
            />
            <span>{name}</span>
          </label>
        ))}
      </div>
      {shown === null ? (
        <p class="note">This value is not JSON.</p>
      ) : (
        <pre class={form} dir="auto" tabIndex={0} aria-label="Value">
          {shown.text}
        </pre>
      )}
      {shown?.hasMore === true && (
        <p class="note">
          This is only the beginning.{' '}
          {most < MAX_LENGTH && (
            <button
              type="button"
              onClick={() => {
                setMost(MAX_LENGTH);
              }}
            >
              Show all
            </button>
          )}
        </p>
      )}
    </>
  );
}
