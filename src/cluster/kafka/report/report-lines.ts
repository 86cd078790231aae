/** The report of a failed test: what the brokers saw, in a few lines. It states nothing that the record lacks. Pure. */
import type { ClientError, ClientInfo } from '../../../kafka/broker/clients/client-info.ts';
import { printable } from '../../../base/text/printable.ts';
import { asSentence, counted } from '../../../base/text/words.ts';
import type { HelperCall } from './call-log.ts';
import { findCause, type UnmetWait } from './causes.ts';
import { followMessages, type MessageTimeline, type Step } from './message-timelines.ts';
import { offlineLines, stoppedFetchLines } from './stalls.ts';
import type { TestActivity, SeenGroup } from './test-activity.ts';
import { listed, nameOf, refusalTexts, timeOf } from './words.ts';

/** The report's line limit. A launcher may add one more line for a set-up, and one for a trace. */
const MAX_LINES = 14;
const MAX_LINE_LENGTH = 300;
/** How many lines of each section a timeout error quotes if no cause was found. */
const QUOTED = { Fault: 1, Offline: 1, Refused: 1, Strict: 1, Written: 2, Client: 2 };

type Sections = Record<string, readonly string[]>;

/** `wait`: the last wait that is still pending, or has timed out. */
export function reportLines(seen: TestActivity, wait: UnmetWait | null): string[] {
  const sections = Object.entries(sectionsOf(seen, wait));
  const lengths = shareLines(
    sections.map(([, lines]) => lines.length),
    MAX_LINES - 1,
  );
  const lines = sections.flatMap(([label, all], index) =>
    firstOf(all, lengths[index] ?? 0).map((line) => `  ${label.padEnd(8)} ${line}`),
  );
  return ['Conclave: what the brokers saw during this test', ...lines].map(printable);
}

/** Whether the report has nothing to say but that nothing was written and no client was connected. */
export function isUnused(seen: TestActivity, wait: UnmetWait | null): boolean {
  if (!seen.isComplete || seen.clients.length > 0 || followMessages(seen).length > 0) return false;
  const { Written: _written, Client: _client, ...others } = sectionsOf(seen, wait);
  return Object.values(others).every((lines) => lines.length === 0);
}

/** The explanation that is appended to a wait's timeout error. */
export function explainWait(seen: TestActivity, wait: UnmetWait): { text: string; refusal: ClientError | undefined } {
  const sections = sectionsOf(seen, wait);
  const [cause] = firstOf(sections['Cause'] ?? [], 1);
  const facts = Object.entries(QUOTED).flatMap(([label, most]) =>
    firstOf(sections[label] ?? [], most).map((line) => `${label}: ${line}`),
  );
  return {
    text: printable((cause === undefined ? facts : [`Cause: ${cause}`]).map(asSentence).join(' ')),
    refusal: cause === undefined ? seen.clients.flatMap(({ errors }) => errors)[0] : undefined,
  };
}

function sectionsOf(seen: TestActivity, wait: UnmetWait | null): Sections {
  const timelines = followMessages(seen);
  const cause = wait && findCause(seen, timelines, wait);
  const nothing = seen.isComplete ? 'nothing' : 'nothing is on record, but the record is incomplete';
  return {
    [wait?.endedAt === null ? 'Waiting' : 'Waited']: wait === null ? [] : [waitText(seen, wait)],
    Cause: cause === null ? [] : [cause],
    Written: timelines.length === 0 ? [nothing] : timelines.map((timeline) => timelineText(seen, timeline)),
    Read: readLines(seen),
    Client: clientLines(seen),
    Refused: refusalLines(seen).filter((line) => line !== cause),
    Strict: seen.strictRefusals.map(withoutMiddle),
    Group: seen.groups?.map(groupText) ?? [],
    Fault: seen.faults,
    Offline: offlineLines(seen),
  };
}

/** Distributes the lines among the sections in turn, so the longest sections are shortened first. */
function shareLines(wanted: readonly number[], maxLines: number): number[] {
  const given = wanted.map(() => 0);
  for (let round = 0, left = maxLines; round < maxLines; round += 1) {
    for (const [index, length] of wanted.entries()) {
      if (left === 0 || length <= round) continue;
      given[index] = round + 1;
      left -= 1;
    }
  }
  return given;
}

/** Shortens a finding so that its end, which names the way out, survives `firstOf`. */
function withoutMiddle(line: string): string {
  const half = MAX_LINE_LENGTH / 2;
  return line.length > MAX_LINE_LENGTH ? `${line.slice(0, half - 1)}…${line.slice(-half)}` : line;
}

/** Truncates to `most` lines. The last line then counts the omitted ones. */
function firstOf(lines: readonly string[], most: number): string[] {
  const more = lines.length > most ? ` (and ${lines.length - most} more)` : '';
  const shortened = (line: string): string =>
    line.length > MAX_LINE_LENGTH ? `${line.slice(0, MAX_LINE_LENGTH - 1)}…` : line;
  return lines.slice(0, most).map((line, index) => shortened(line) + (index === most - 1 ? more : ''));
}

function waitText(seen: TestActivity, { awaited, endedAt }: UnmetWait): string {
  const end = endedAt === null ? '' : `, timed out at ${timeOf(seen, endedAt)}`;
  if (awaited.kind !== 'messages') return `for the ${awaited.kind} of group ${awaited.groupId}${end}`;
  return `for ${counted(awaited.atLeast, 'message')} in topic ${awaited.topic}${filtersText(awaited.filters)}${end}`;
}

function filtersText(filters: readonly string[]): string {
  return filters.length === 0 ? '' : `, selected by ${listed(filters)}`;
}

function timelineText(seen: TestActivity, timeline: MessageTimeline): string {
  const { topic, messages, aborted, undecided, writes, deliveries, commits } = timeline;
  const stepText = ({ who, firstAt, lastAt }: Step): string =>
    `${who} ${firstAt === lastAt ? 'at' : 'until'} ${timeOf(seen, lastAt)}`;
  const open =
    seen.openTransactions.length === 1
      ? `the open transaction of ${listed(seen.openTransactions)}`
      : 'open transactions';
  const written = [
    `${topic}: ${counted(messages, 'message')}${placeText(timeline)}`,
    ...(aborted > 0 ? [`${aborted} aborted`] : []),
    ...(undecided > 0 ? [`${undecided} in ${open}`] : []),
    ...(writes.length > 0 ? [`by ${listed(writes.map(stepText))}`] : []),
  ].join(', ');
  if (messages === 0) return written;
  const part = (count: number): string => (count >= messages ? '' : `${seen.isComplete ? '' : 'at least '}${count} `);
  const received = deliveries.map((each) => `${part(each.count)}to ${stepText(each)}`);
  const undelivered = seen.isComplete
    ? 'delivered to no client'
    : 'no delivery is on record, but the record is incomplete';
  const committed = commits.map(({ groupId, share, at }) => {
    const how = { all: 'committed', some: 'committed in part', none: 'not committed' }[share];
    return `${how} by group ${groupId}${at === null ? '' : ` at ${timeOf(seen, at)}`}`;
  });
  return [written, received.length === 0 ? undelivered : `delivered ${listed(received)}`, ...committed].join('; ');
}

function placeText({ partitions }: MessageTimeline): string {
  const [only, ...others] = partitions.filter(({ messages }) => messages > 0);
  if (only === undefined) return '';
  if (others.length > 0) return ` in ${others.length + 1} partitions`;
  const { partition, from, to } = only;
  return ` at ${to - from === 1 ? `offset ${from}` : `offsets ${from} to ${to - 1}`}${partition === 0 ? '' : ` of partition ${partition}`}`;
}

/** The last read of each topic. */
function readLines(seen: TestActivity): string[] {
  const reads = seen.calls.filter(({ name, count }) => name === 'messages' && count !== undefined);
  return Array.from(new Map(reads.map((call) => [call.subject, call])).values(), (call) => readText(seen, call));
}

function readText(seen: TestActivity, read: HelperCall): string {
  const { subject, count = 0, filters = [], at, endedAt } = read;
  const previous = seen.calls.slice(0, seen.calls.indexOf(read)).findLast(({ name }) => name !== 'messages');
  const hasWaited = previous?.name === 'waitForIdle' || previous?.name === 'waitForGroup';
  if (count === 0 && filters.length === 0 && !hasWaited)
    return `${subject}: the test looked at ${timeOf(seen, at)} without waiting, and got no message`;
  return `${subject}: the test got ${counted(count, 'message')} at ${timeOf(seen, endedAt ?? at)}${filtersText(filters)}`;
}

function clientLines(seen: TestActivity): string[] {
  const { clients, lateStarts, written, bootstrapServers, isComplete } = seen;
  const [address] = bootstrapServers;
  if (clients.length === 0)
    return isComplete && address !== undefined ? [`none was connected to ${address} or another broker`] : [];
  const late = lateStarts.filter((start) =>
    written.some(
      ({ topic, partition, from, messages }) =>
        topic === start.topic && partition === start.partition && messages > 0 && from < start.offset,
    ),
  );
  const lateLines = late.map(
    (start) =>
      `${nameOf(start)} began to read topic ${start.topic} at its end, at ${timeOf(seen, start.at)}, and so after messages of this test; to receive them, wait for the consumers before sending, or read from the beginning`,
  );
  return [
    ...new Set([...lateLines, ...stoppedFetchLines(seen), ...clients.flatMap((client) => clientText(seen, client))]),
  ];
}

/** Describes a client. Its writes are reported with the messages instead. */
function clientText(seen: TestActivity, client: ClientInfo): string[] {
  const { clientId, leftAt } = client;
  // A fetch that still waits has no response, so the client's list may lack its topics.
  const own = seen.connections.filter((each) => each.clientId === (clientId ?? ''));
  const positions = leftAt === null ? own.flatMap(({ lastFetch }) => lastFetch?.positions ?? []) : [];
  const reads = [...new Set([...client.reads, ...positions.map(({ topic }) => topic)])].sort();
  const hasWritten = client.writes.length > 0 || own.some(({ lastWrite }) => lastWrite !== null);
  const isSilent = seen.isComplete && !hasWritten && reads.length === 0 && !client.roles.includes('consumer');
  const facts = [
    ...(reads.length > 0 ? [`has asked for the messages of ${listed(reads)}`] : []),
    ...(isSilent ? ['has neither fetched nor written a message'] : []),
    ...(leftAt === null ? [] : [`disconnected at ${timeOf(seen, leftAt)}`]),
  ];
  return facts.length === 0 ? [] : [`${nameOf(client)} ${facts.join(', and ')}`];
}

function refusalLines({ clients, connections, beganAt }: TestActivity): string[] {
  const known = new Set(
    clients.flatMap((client) => client.errors.map(({ api, topic }) => `${nameOf(client)} ${api} ${topic}`)),
  );
  const missed = connections.flatMap((connection) =>
    connection.missedTopics
      .filter(([topic, at]) => at >= beganAt && !known.has(`${nameOf(connection)} Metadata ${topic}`))
      .map(
        ([topic]) =>
          `${nameOf(connection)} asked for topic ${topic} while that did not exist, and got UNKNOWN_TOPIC_OR_PARTITION`,
      ),
  );
  return [...new Set([...clients.flatMap((client) => refusalTexts(client)), ...missed])];
}

function groupText({ groupId, state, members, subscribed, lag }: SeenGroup): string {
  const reads = subscribed.length === 0 ? '' : `, subscribes to ${listed(subscribed)}`;
  return `${groupId}: ${state}, ${counted(members, 'member')}${reads}${lag === null ? '' : `, lag ${lag}`}`;
}
