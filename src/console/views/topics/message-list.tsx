/** Lists the messages that the search finds, and shows one completely below its row. */
import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { describeHeldBack } from '../../../base/text/held-back.ts';
import type { ServedMessage } from '../../../service/results/served-messages.ts';
import { pathOf, type WithHeaders } from '../../api.ts';
import { FailureNote } from '../../components/panel.tsx';
import { refreshAll, usePolled } from '../../components/polling.ts';
import { Table, type Column } from '../../components/table.tsx';
import { changeQuery, go, useQuery, withQuery } from '../../location.ts';
import { listEndOf, MAX_COUNT, messageQuery, type ListEnd, type MessageQuery } from '../../state/message-query.ts';
import {
  keyOf,
  keyPreview,
  lacksSchema,
  preview,
  valueOf,
  type Expected,
  type Field,
} from '../../state/message-text.ts';
import { moment, plural, whole } from '../../state/numbers.ts';
import { Hex } from './hex.tsx';
import { MessageView } from './message-view.tsx';
import { useTopicOffsets } from './topic-offsets.ts';
import { useTopicSubjects, type TopicSubjects } from './topic-subjects.ts';
import { inOrder, placeOf, withArrivals } from '../../state/message-order.ts';
import { useArrivals } from './arrivals.ts';

const PREVIEW_LENGTH = 300;
/** The bytes shown in a preview. Hex wraps instead of being cut off at the edge of its cell. */
const PREVIEW_BYTES = 48;
const NAMED_PARTITIONS = 20;
/** A followed list is read about once a second. After this time without a response, it says that it is behind. */
const BEHIND_MS = 2_500;

export function MessageList({ topic }: { readonly topic: string }): JSX.Element {
  const filters = useQuery();
  const { open = '', follow } = filters;
  const query = messageQuery(filters);
  const path = `${pathOf('topics', topic)}/messages`;
  // Pause while a message is open, since new rows would push it away.
  const isPaused = follow === 'false' || open !== '';
  const { search, timeoutMs } = query;
  const { value, failure, isCurrent } = usePolled<WithHeaders<ServedMessage[]>>(`${path}${search}`, {
    isPaused,
    timeoutMs,
    withHeaders: true,
  });
  const arrivals = useArrivals(pathOf('topics', topic), query, isCurrent ? value : null);
  const listed = value?.body ?? [];
  const heldBack = useHeldBack(topic, isPaused ? listed : null);
  const { subjects } = useTopicSubjects(topic);
  const expected = expectedOf(subjects, listed);
  const isOpen = (message: ServedMessage): boolean => placeOf(message) === open;
  const view = (message?: ServedMessage): JSX.Element => (
    <MessageView key={open} topic={topic} place={open} listed={message} expected={expected} />
  );
  if (value === null)
    return failure === null ? <p class="none loading">Loading…</p> : <FailureNote failure={failure} />;
  const end = listEndOf(value.headers);
  const rows = rowsOf(inOrder(value.body, query.isNewestFirst), arrivals, end);
  return (
    <div class="stack message-list" aria-busy={!isCurrent}>
      <Progress isCurrent={isCurrent} isPaused={isPaused} response={value} />
      <FailureNote failure={failure} />
      <WithoutLeader partitions={end.withoutLeader} />
      {open !== '' && !rows.some(isOpen) && view()}
      {rows.length === 0 ? (
        <p class="none">{noneText(query, end, heldBack)}</p>
      ) : (
        <Table
          label="messages"
          rows={rows}
          columns={columnsOf(isOpen, rows, expected)}
          keyOf={placeOf}
          toneOf={(message) => (isOpen(message) ? 'open' : '')}
          detailOf={(message) => (isOpen(message) ? view(message) : null)}
        />
      )}
      <HeldBack text={heldBack} />
      <Foot query={query} end={end} shown={rows.length} />
    </div>
  );
}

/**
 * What open transactions hide in the selected partitions. Null if nothing, and undefined until that is known. An empty
 * list that is `paused` is read again at their end, since it would then claim that there are no messages.
 */
function useHeldBack(topic: string, paused: readonly ServedMessage[] | null): string | null | undefined {
  const { partition: selected = '' } = useQuery();
  const offsets = useTopicOffsets(topic)?.filter(({ partition }) => selected === '' || partition === Number(selected));
  const text = offsets && describeHeldBack(offsets);
  const before = useRef(text);
  useEffect(() => {
    if (paused?.length === 0 && typeof before.current === 'string') refreshAll();
    before.current = text;
  }, [text]);
  return text;
}

/** Stands below the rows, which it would otherwise move with every transaction. */
function HeldBack({ text }: { readonly text: string | null | undefined }): JSX.Element | null {
  if (typeof text !== 'string') return null;
  return (
    <p class="banner sentence" role="status">
      This list reads as a consumer with read_committed does, and {text}.
    </p>
  );
}

interface ProgressProps {
  readonly isCurrent: boolean;
  readonly isPaused: boolean;
  readonly response: object;
}

/** Says that a search is running, or that the latest response of a followed list is old. */
function Progress({ isCurrent, isPaused, response }: ProgressProps): JSX.Element | null {
  const [old, setOld] = useState<object | null>(null);
  useEffect(() => {
    const timer = setTimeout(() => setOld(response), BEHIND_MS);
    return () => clearTimeout(timer);
  }, [response]);
  if (isCurrent && (isPaused || old !== response)) return null;
  return <p class="searching loading">{isCurrent ? 'Catching up…' : 'Searching…'}</p>;
}

/** A complete list tells which arrivals still exist. */
function rowsOf(listed: ServedMessage[], arrivals: ServedMessage[], { hasMore }: ListEnd): ServedMessage[] {
  const places = new Set(listed.map(placeOf));
  return withArrivals(
    arrivals.filter((message) => hasMore || places.has(placeOf(message))),
    listed,
  );
}

/**
 * Whether keys and values should have a schema. With other subject name strategies, only a topic's messages show that
 * it has schemas.
 */
function expectedOf(subjects: TopicSubjects, messages: readonly ServedMessage[]): Expected {
  return {
    key: subjects.key !== '' || messages.some(({ decodedKey }) => decodedKey !== undefined),
    value: subjects.value !== '' || messages.some(({ decoded }) => decoded !== undefined),
  };
}

function noneText(
  { isFiltered }: MessageQuery,
  { withoutLeader }: ListEnd,
  heldBack: string | null | undefined,
): string {
  if (heldBack === undefined) return 'Loading…';
  if (withoutLeader.length > 0 || heldBack !== null) return 'No message can be shown now.';
  return isFiltered ? 'No message matches.' : 'This topic has no messages.';
}

function WithoutLeader({ partitions }: { readonly partitions: readonly string[] }): JSX.Element | null {
  if (partitions.length === 0) return null;
  const names = `${partitions.slice(0, NAMED_PARTITIONS).join(', ')}${partitions.length > NAMED_PARTITIONS ? ' and others' : ''}`;
  return (
    <p class="banner" role="status">
      {partitions.length === 1
        ? `Partition ${names} has no leader, so its messages are missing here.`
        : `Partitions ${names} have no leader, so their messages are missing here.`}
    </p>
  );
}

function columnsOf(
  isOpen: (message: ServedMessage) => boolean,
  rows: readonly ServedMessage[],
  expected: Expected,
): Column<ServedMessage>[] {
  const keyShare = rows.some((message) => keyOf(message).base64 !== undefined) ? 45 : 22;
  const nowMs = Date.now();
  return [
    { name: 'offset', cell: (message) => <Opener message={message} isOpen={isOpen(message)} /> },
    { name: 'partition', isWideOnly: true, cell: ({ partition }) => partition },
    { name: 'time', isWideOnly: true, cell: ({ timestamp }) => <span class="soft">{moment(timestamp, nowMs)}</span> },
    {
      name: 'key',
      share: keyShare,
      cell: (message) => previewOf(keyOf(message), 'key', lacksSchema(message, 'key', expected)),
    },
    {
      name: 'value',
      share: 100 - keyShare,
      cell: (message) => previewOf(valueOf(message), 'value', lacksSchema(message, 'value', expected)),
    },
  ];
}

/** The control that opens a message. A click anywhere in its row activates it. */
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

function previewOf({ text, base64, isEmpty, isCut }: Field, part: keyof Expected, isPlain: boolean): JSX.Element {
  if (text === null || isEmpty) return <span class="soft">{text === null ? `no ${part}` : 'empty'}</span>;
  return (
    <div class="preview">
      {isPlain && <span class="badge warn">no schema</span>}
      {base64 === undefined ? (
        <bdi class="verbatim">{(part === 'key' ? keyPreview : preview)(text, PREVIEW_LENGTH)}</bdi>
      ) : (
        <Hex base64={base64} most={PREVIEW_BYTES} isCut={isCut} />
      )}
    </div>
  );
}

interface FootProps {
  readonly query: MessageQuery;
  readonly end: ListEnd;
  readonly shown: number;
}

function Count({ query: { isNewestFirst }, end: { hasMore }, shown }: FootProps): JSX.Element {
  const { open = '', follow, page = '' } = useQuery();
  return (
    <span class="note">
      {hasMore && page === '' && `The ${isNewestFirst ? 'newest' : 'first'} `}
      {plural(shown, 'message')}.{hasMore && ' There are more.'}
      {open !== '' && follow !== 'false' && ' The list stands still while a message is open.'}
    </span>
  );
}

function Foot(props: FootProps): JSX.Element | null {
  const { count, isNewestFirst } = props.query;
  const { hasMore, cursor } = props.end;
  const { page = '' } = useQuery();
  if (props.shown === 0 && page === '') return null;
  const [first, further] = isNewestFirst ? ['newest', 'Older'] : ['first', 'Later'];
  return (
    <div class="pages">
      <Count {...props} />
      {page !== '' && (
        <button type="button" onClick={() => go(withQuery({ page: '', open: '' }))}>
          Back to the {first}
        </button>
      )}
      {hasMore && count < MAX_COUNT && (
        <button type="button" onClick={() => changeQuery({ count: String(Math.min(MAX_COUNT, count * 4)) })}>
          Show more
        </button>
      )}
      {cursor !== undefined && (
        <button type="button" onClick={() => go(withQuery({ page: cursor, open: '' }))}>
          {further} messages
        </button>
      )}
    </div>
  );
}
