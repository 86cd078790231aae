/**
 * The screen of `conclave up`: turns the state of the cluster into lines that fit the terminal. It reads and writes
 * nothing.
 */

import type { BrokerMetrics, ClusterStatus, ConsumerGroup, MetadataReason, NodeStatus } from '../../index.ts';
import { printable } from '../../base/text/printable.ts';
import { counted } from '../../base/text/words.ts';
import { rateText, RUNNING_BROKER_COLUMNS } from '../output/broker-table.ts';
import { GROUP_COLUMNS, lagText } from '../output/group-table.ts';
import type { Colours } from '../output/screen.ts';
import { listing, ROLE_COLUMN, withRegion, type Column } from '../output/tables.ts';
import { cutText, textWidth } from '../output/text-width.ts';

export interface LiveState {
  url: string;
  /** How the user reaches the command: `conclave`, or `npx conclave`. */
  program: string;
  status: ClusterStatus;
  upMs: number;
  /** Null: not measured yet. */
  operationsPerSecond: number | null;
  writesPending: number;
  /** The brokers that run in this process or can be restarted. */
  brokers: readonly BrokerMetrics[];
  groups: readonly Omit<ConsumerGroup, 'offsets' | 'partitions'>[];
  /** Active faults that the status does not name. */
  faults: readonly string[];
  /** The newest comes last. */
  events: readonly LiveEvent[];
}

export interface LiveEvent {
  /** Unix ms. */
  at: number;
  text: string;
}

export interface ScreenSize {
  columns: number;
  rows: number;
}

const DEFAULT_URL = 'http://127.0.0.1:7400';
/** If fewer lines than this are left for events, the blank lines between the parts are omitted. */
const FEW_EVENTS = 3;
const FOOT_LINES = 2;
const MAX_GROUPS = 5;

/** As many lines as the screen has rows, and none wider than the screen. */
export function screenLines(state: LiveState, { columns, rows }: ScreenSize, colours: Colours): string[] {
  const nodes = nodeLines(state.status.nodes, columns, colours);
  const foot = footLines(state, colours);
  const { top, isRoomy } = upperPart(state, nodes, rows, colours);
  const shownFoot = isRoomy ? ['', ...foot] : foot.slice(-1);
  const room = Math.max(0, rows - shownFoot.length);
  // The newest event is more useful than the last row of numbers.
  const kept = top.slice(0, state.events.length > 0 && room > 2 + nodes.length ? room - 1 : room);
  const events = state.events.slice(Math.max(0, state.events.length - (room - kept.length)));
  const upper = [...kept, ...events.map((event) => eventLine(event, colours))];
  const blank = Array.from({ length: room - upper.length }, () => '');
  return [...upper, ...blank, ...shownFoot].slice(-rows).map((line) => cutText(line, columns));
}

interface Upper {
  readonly top: readonly string[];
  /** There is space for blank lines and the complete footer. */
  readonly isRoomy: boolean;
}

/** The tables of brokers and groups appear if they leave space for events, even if there is none for blank lines. */
function upperPart(state: LiveState, nodes: readonly string[], rows: number, colours: Colours): Upper {
  const title = [titleLine(state, colours)];
  const problems = problemLines(state, colours);
  const facts = factLines(state);
  const tables = [brokerLines(state.brokers, colours), groupLines(state.groups, colours)].filter(
    ({ length }) => length > 0,
  );
  for (let shown = tables.length; shown >= 0; shown -= 1) {
    const parts = [title, nodes, ...tables.slice(0, shown), [...facts, ...problems]];
    const lines = parts.flat();
    if (lines.length + parts.length + FEW_EVENTS + FOOT_LINES + 1 <= rows) {
      return { top: parts.flatMap((part) => [...part, '']), isRoomy: true };
    }
    if (shown > 0 && lines.length + FEW_EVENTS + 1 <= rows) return { top: lines, isRoomy: false };
  }
  return { top: [...title, ...nodes, ...problems, ...facts], isRoomy: false };
}

function brokerLines(brokers: readonly BrokerMetrics[], colours: Colours): string[] {
  if (brokers.length === 0) return [];
  return listing(RUNNING_BROKER_COLUMNS, brokers, { colours, wide: false, headers: true }).split('\n');
}

/** Formats the table of the groups with the most unread messages. */
function groupLines(groups: LiveState['groups'], colours: Colours): string[] {
  if (groups.length === 0) return [];
  const unread = ({ lag, waiting }: LiveState['groups'][number]): number => (lag ?? -1) + (waiting ?? 0);
  const shown = [...groups].sort((one, other) => unread(other) - unread(one)).slice(0, MAX_GROUPS);
  const more = groups.length > shown.length ? [`and ${groups.length - shown.length} more: conclave group list`] : [];
  return [...listing(GROUP_COLUMNS, shown, { colours, wide: false, headers: true }).split('\n'), ...more];
}

function titleLine({ status, upMs }: LiveState, colours: Colours): string {
  const health = status.healthy ? colours.green('healthy') : colours.red('unhealthy');
  const leader = status.leader === null ? colours.red('no leader') : `leader ${status.leader}`;
  return [health, leader, `term ${status.term}`, `up ${clock(upMs)}`].join('  ');
}

const COLUMNS: readonly Column<NodeStatus>[] = [
  { heading: 'NODE', text: ({ id }) => id },
  ROLE_COLUMN,
  { heading: 'TERM', text: ({ term }) => term, align: 'right', wide: true },
  { heading: 'COMMIT', text: ({ commitIndex }) => commitIndex, align: 'right' },
  { heading: 'APPLIED', text: ({ appliedIndex }) => appliedIndex, align: 'right' },
  { heading: 'LAST LOG', text: ({ lastLogIndex }) => lastLogIndex, align: 'right', wide: true },
];

function nodeLines(nodes: readonly NodeStatus[], columns: number, colours: Colours): string[] {
  const linesOf = (wide: boolean): string[] =>
    listing(withRegion(COLUMNS, nodes), nodes, { colours, wide, headers: true }).split('\n');
  const lines = linesOf(true);
  return lines.every((line) => textWidth(line) <= columns) ? lines : linesOf(false);
}

function factLines({ status, operationsPerSecond, writesPending, brokers, groups }: LiveState): string[] {
  const { links, metadata } = status;
  const connected = links.filter(({ state }) => state === 'connected').length;
  const count = (reason: MetadataReason): number =>
    metadata?.problems.find((problem) => problem.reason === reason)?.count ?? 0;
  const rate = operationsPerSecond === null ? '-' : String(Math.round(operationsPerSecond));
  const partitions = `${count('offlinePartitions')} offline, ${count('underReplicatedPartitions')} under-replicated`;
  return [
    `load        ${rate} operations/s, ${counted(writesPending, 'write')} pending`,
    ...(metadata === null
      ? []
      : [
          `brokers     ${metadata.brokers}: ${count('fencedBrokers')} fenced${trafficText(brokers)}`,
          `partitions  ${metadata.partitions}: ${partitions}; ${counted(metadata.topics, 'topic')}`,
        ]),
    ...(groups.length === 0
      ? []
      : [`groups      ${groups.length}: lag ${sumText(groups, 'lag')}, ${sumText(groups, 'waiting')} waiting`]),
    `links       ${links.length}: ${connected} connected`,
  ];
}

/** '' if no broker is running. */
function trafficText(brokers: readonly BrokerMetrics[]): string {
  if (brokers.length === 0) return '';
  const sum = (of: 'messagesInPerSecond' | 'messagesOutPerSecond'): string =>
    rateText(brokers.reduce((total, { counts }) => total + (counts?.[of] ?? 0), 0));
  return `; messages ${sum('messagesInPerSecond')}/s in, ${sum('messagesOutPerSecond')}/s out`;
}

/** A dash if the figure of a group is unknown. */
function sumText(groups: LiveState['groups'], figure: 'lag' | 'waiting'): string {
  const counts = groups.map((group) => group[figure]);
  return lagText(counts.reduce((sum, count) => (sum === null || count === null ? null : sum + count), 0));
}

function problemLines({ status, faults }: LiveState, colours: Colours): string[] {
  const { problems, metadata, brokerProblems = [] } = status;
  return [
    ...problems.map((problem) => colours.red(printable(`! ${problem}`))),
    ...(metadata?.problems ?? []).map(({ detail }) => colours.yellow(printable(`! ${detail}`))),
    ...brokerProblems.map((line) => colours.yellow(printable(`! ${line}`))),
    ...faults.map((line) => colours.yellow(printable(`! fault: ${line}`))),
  ];
}

function eventLine({ at, text }: LiveEvent, colours: Colours): string {
  return `${colours.dim(new Date(at).toTimeString().slice(0, 8))}  ${printable(text)}`;
}

/**
 * The command name to show in hints. Where npm has not installed Conclave, as with the wheel, npx would fetch an
 * unrelated package.
 */
export function programIn(environment: NodeJS.ProcessEnv): string {
  const isInClone = environment['npm_package_name'] === 'conclave';
  return environment['npm_command'] === 'exec' || isInClone ? 'npx conclave' : 'conclave';
}

function footLines({ url, program }: LiveState, colours: Colours): string[] {
  const where = url === DEFAULT_URL ? '' : ` --url ${url}`;
  const commands = ['status', 'node kill leader'].map((words) => `${program} ${words}${where}`);
  return [
    `In another terminal: ${where === '' ? commands.join(', ') : commands.slice(1, 2).join('')}`,
    `${url}  ${colours.dim('Ctrl-C stops it')}`,
  ];
}

function clock(elapsedMs: number): string {
  const seconds = Math.floor(elapsedMs / 1_000);
  const parts = [Math.floor(seconds / 3_600), Math.floor(seconds / 60) % 60, seconds % 60];
  return parts.map((part) => String(part).padStart(2, '0')).join(':');
}
