/** Lists the messages that the search finds, and shows one completely below its row. */
import type { JSX } from 'preact';
import type { ServedMessage } from '../../../service/served-messages.js';
import { pathOf } from '../../api.js';
import { FailureNote } from '../../components/panel.js';
import { usePolled } from '../../components/polling.js';
import { Table, type Column } from '../../components/table.js';
import { changeQuery, useQuery } from '../../location.js';
import { MAX_COUNT, messageQuery, type MessageQuery } from '../../state/message-query.js';
import { keyOf, preview, valueOf, type Field } from '../../state/message-text.js';
import { moment, plural, whole } from '../../state/numbers.js';
import { Hex } from './hex.js';
import { MessageView } from './message-view.js';

const PREVIEW_LENGTH = 300;
/** Hex breaks into lines instead of ending at the edge of its cell. */
const PREVIEW_BYTES = 48;

export function MessageList({ topic }: { readonly topic: string }): JSX.Element {
  const filters = useQuery();
  const { open = '', follow } = filters;
  const query = messageQuery(filters);
  const path = `${pathOf('topics', topic)}/messages`;
  // New rows would push the open message away while it is read.
  const isPaused = follow === 'false' || open !== '';
  const { search, timeoutMs } = query;
  const { value, failure, isCurrent } = usePolled<ServedMessage[]>(`${path}${search}`, { isPaused, timeoutMs });
  const isOpen = (message: ServedMessage): boolean => placeOf(message) === open;
  const view = (listed?: ServedMessage): JSX.Element => (
    <MessageView key={open} path={path} place={open} listed={listed} />
  );
  if (value === null)
    return failure === null ? <p class="none loading">Loading…</p> : <FailureNote failure={failure} />;
  const rows = inOrder(value, query);
  return (
    <div class="stack message-list" aria-busy={!isCurrent}>
      {!isCurrent && <p class="searching loading">Searching…</p>}
      <FailureNote failure={failure} />
      {open !== '' && !rows.some(isOpen) && view()}
      {rows.length === 0 ? (
        <p class="none">{query.isFiltered ? 'No message matches.' : 'This topic has no messages.'}</p>
      ) : (
        <>
          <Table
            label="messages"
            rows={rows}
            columns={columnsOf(isOpen, rows)}
            keyOf={placeOf}
            toneOf={(message) => (isOpen(message) ? 'open' : '')}
            detailOf={(message) => (isOpen(message) ? view(message) : null)}
          />
          <Foot query={query} shown={rows.length} isHeld={open !== '' && follow !== 'false'} />
        </>
      )}
    </div>
  );
}

function inOrder(messages: readonly ServedMessage[], { isNewestFirst }: MessageQuery): ServedMessage[] {
  const direction = isNewestFirst ? -1 : 1;
  return messages.toSorted((one, other) => direction * (one.timestamp - other.timestamp || one.offset - other.offset));
}

/** As the URL names a message. */
function placeOf({ partition, offset }: ServedMessage): string {
  return `${partition}-${offset}`;
}

function columnsOf(
  isOpen: (message: ServedMessage) => boolean,
  rows: readonly ServedMessage[],
): Column<ServedMessage>[] {
  const keyShare = rows.some((message) => keyOf(message).base64 !== undefined) ? 45 : 22;
  const nowMs = Date.now();
  return [
    { name: 'offset', cell: (message) => <Opener message={message} isOpen={isOpen(message)} /> },
    { name: 'partition', isWideOnly: true, cell: ({ partition }) => partition },
    { name: 'time', isWideOnly: true, cell: ({ timestamp }) => <span class="soft">{moment(timestamp, nowMs)}</span> },
    { name: 'key', share: keyShare, cell: (message) => previewOf(keyOf(message), 'no key') },
    { name: 'value', share: 100 - keyShare, cell: (message) => previewOf(valueOf(message), 'no value') },
  ];
}

/** A click anywhere in its row reaches it. */
function Opener({ message, isOpen }: { readonly message: ServedMessage; readonly isOpen: boolean }): JSX.Element {
  return (
    <button
      type="button"
      class="link opener"
      aria-expanded={isOpen}
      aria-label={`Show offset ${message.offset} of partition ${message.partition}`}
      onClick={() => changeQuery({ open: isOpen ? '' : placeOf(message) })}
    >
      {whole(message.offset)}
    </button>
  );
}

/** `missing`: shown if there is no such field. */
function previewOf({ text, base64, isEmpty, isCut }: Field, missing: string): JSX.Element {
  if (text === null || isEmpty) return <span class="soft">{text === null ? missing : 'empty'}</span>;
  return (
    <div class="preview">
      {base64 === undefined ? (
        <bdi>{preview(text, PREVIEW_LENGTH)}</bdi>
      ) : (
        <Hex base64={base64} most={PREVIEW_BYTES} isCut={isCut} />
      )}
    </div>
  );
}

interface FootProps {
  readonly query: MessageQuery;
  readonly shown: number;
  readonly isHeld: boolean;
}

function Foot({ query: { count, isNewestFirst }, shown, isHeld }: FootProps): JSX.Element {
  const mayBeMore = shown >= count;
  const text = mayBeMore
    ? `The ${isNewestFirst ? 'newest' : 'first'} ${plural(shown, 'message')}`
    : plural(shown, 'message');
  return (
    <div class="pages">
      <span class="note">
        {text}.{isHeld && ' The list stands still while a message is open.'}
      </span>
      {mayBeMore && count < MAX_COUNT && (
        <button type="button" onClick={() => changeQuery({ count: String(Math.min(MAX_COUNT, count * 4)) })}>
          Show more
        </button>
      )}
    </div>
  );
}
