/** One message with its key and headers. The value is shown decoded, as text, as indented JSON, or as bytes. */
import { Fragment, type JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { ServedMessage } from '../../../service/results/served-messages.ts';
import { pathOf, type ApiFailure } from '../../api.ts';
import { CopyButton } from '../../components/copy-button.tsx';
import { FailureNote } from '../../components/panel.tsx';
import { usePolled } from '../../components/polling.ts';
import { changeQuery } from '../../location.ts';
import {
  headersOf,
  keyOf,
  showValue,
  defaultForm,
  valueOf,
  whyUndecoded,
  lacksSchema,
  type Expected,
  type Form,
} from '../../state/message-text.ts';
import { plural, timeInFull, whole } from '../../state/numbers.ts';
import { whyMissing } from '../../state/open-transactions.ts';
import { searchOf } from '../../state/route.ts';
import { formatName } from '../../state/schema-text.ts';
import { Hex } from './hex.tsx';
import { useTopicOffsets } from './topic-offsets.ts';

/** The characters shown at first, since a browser takes long to lay out more. */
const FIRST_LENGTH = 20_000;
const MAX_LENGTH = 8_000_000;
/** The limit for a key or a header that is not text. */
const MAX_BYTES = 5_000;

const FORMS: readonly (readonly [form: Form, name: string])[] = [
  ['text', 'Text'],
  ['json', 'JSON'],
  ['hex', 'Hex'],
];

interface MessageViewProps {
  readonly topic: string;
  /** The partition and the offset, such as `2-17`. */
  readonly place: string;
  /** The list has only the beginning of long messages. Undefined if it does not have this one. */
  readonly listed: ServedMessage | undefined;
  readonly expected: Expected;
}

interface PartProps {
  readonly message: ServedMessage;
  readonly expected: Expected;
}

export function MessageView({ topic, place, listed, expected }: MessageViewProps): JSX.Element {
  const [partition = '', offset = ''] = place.split('-');
  const { message, failure, note } = useMessage({ topic, partition, offset }, listed);
  const title = `Offset ${whole(Number(offset))} of partition ${partition}`;
  return (
    <section class="editor message" aria-label={title}>
      <div class="panel-head">
        <h3>{title}</h3>
        <span class="note">
          {message !== undefined && `${timeInFull(message.timestamp)}, ${plural(message.valueBytes, 'byte')}`}
        </span>
        <button type="button" class="quiet" aria-label="Close the message" onClick={() => changeQuery({ open: '' })}>
          ✕
        </button>
      </div>
      <FailureNote failure={failure} />
      {message === undefined && failure === null && <p class="note sentence">{note}</p>}
      {message !== undefined && <Content message={message} expected={expected} />}
    </section>
  );
}

/** `note`: why the message is missing. Each new reason causes a further read, since it may be readable instead. */
function useMessage(
  { topic, partition, offset }: Readonly<Record<'topic' | 'partition' | 'offset', string>>,
  listed: ServedMessage | undefined,
): { message: ServedMessage | undefined; failure: ApiFailure | null; note: string } {
  const search = searchOf({ partition, offset, limit: '1', as: 'schema', asShown: 'true' });
  const path = listed !== undefined && listed.cut !== true ? null : `${pathOf('topics', topic)}/messages${search}`;
  const [reason, setReason] = useState<string | null>(null);
  const { value: found, failure, isCurrent } = usePolled<ServedMessage[]>(path, { isPaused: true, dependsOn: reason });
  const message = found?.find((each) => each.offset === Number(offset)) ?? listed;
  const offsets = useTopicOffsets(message === undefined && found !== null ? topic : null);
  useEffect(() => {
    if (offsets !== null) setReason(whyMissing(offsets, Number(partition), Number(offset)));
  }, [offsets]);
  return { message, failure, note: isCurrent && reason !== null ? reason : 'Loading…' };
}

function Content({ message, expected }: PartProps): JSX.Element {
  return (
    <>
      <Fields message={message} expected={expected} />
      {message.value === null ? (
        <p class="note">This message has no value.</p>
      ) : (
        <Value key={String(message.cut)} message={message} expected={expected} />
      )}
    </>
  );
}

function Fields({ message, expected }: PartProps): JSX.Element {
  const { decodedKey } = message;
  const key = keyOf(message);
  return (
    <dl class="message-fields">
      <dt>key</dt>
      <dd>
        {key.text === null ? <span class="soft">none</span> : fieldOf(key.text, key.base64)}
        <Decoding
          decoded={decodedKey}
          reason={whyUndecoded(message.key, message.undecodableKey)}
          isPlain={lacksSchema(message, 'key', expected)}
        />
      </dd>
      {headersOf(message).map(({ name, text, base64 }, at) => (
        <Fragment key={at}>
          <dt>
            header <bdi class="verbatim">{name}</bdi>
          </dt>
          <dd>{text === null ? <span class="soft">no value</span> : fieldOf(text, base64)}</dd>
        </Fragment>
      ))}
    </dl>
  );
}

function fieldOf(text: string, base64: string | undefined): JSX.Element {
  if (text === '') return <span class="soft">empty</span>;
  return base64 === undefined ? <bdi class="verbatim">{text}</bdi> : <Hex base64={base64} most={MAX_BYTES} />;
}

interface DecodingProps {
  readonly decoded: ServedMessage['decoded'];
  /** Why it could not be decoded. */
  readonly reason: string | undefined;
  readonly isPlain: boolean;
}

function Decoding({ decoded, reason, isPlain }: DecodingProps): JSX.Element | null {
  if (reason !== undefined) return <p class="note warn">Not decoded: {reason}</p>;
  if (isPlain) return <p class="note warn">Written without a schema, so a consumer that expects one fails on it.</p>;
  if (decoded === undefined) return null;
  return (
    <p class="note">
      {formatName(decoded.schemaType)}, schema {decoded.schemaId}
      {decoded.messageType !== undefined && `, type ${decoded.messageType}`}
    </p>
  );
}

function Value({ message, expected }: PartProps): JSX.Element {
  const [form, setForm] = useState(defaultForm(message));
  const [most, setMost] = useState(FIRST_LENGTH);
  const shown = showValue(message, form, most);
  const { text, base64 } = valueOf(message);
  return (
    <>
      <div class="toolbar">
        <div class="actions" role="radiogroup" aria-label="Form of the value">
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
        <Decoding
          decoded={message.decoded}
          reason={whyUndecoded(message.value, message.undecodable)}
          isPlain={lacksSchema(message, 'value', expected)}
        />
        {text !== null && base64 === undefined && message.cut !== true && <CopyButton text={text} what="the value" />}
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
            <button type="button" onClick={() => setMost(MAX_LENGTH)}>
              Show all
            </button>
          )}
        </p>
      )}
    </>
  );
}
