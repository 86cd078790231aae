/** The report of a failed test: what the brokers saw, in a few lines. Pure. */
import { printable } from '../../text/printable.js';
import { counted } from '../../text/words.js';
import type { WaitedFor } from '../helpers/helper-client.js';
import { findCauses } from './causes.js';
import type { Seen, SeenGroup } from './seen.js';
import { listed, nameOf, refusalText, sumOf } from './words.js';

/** A launcher may add one for a trace. */
const MAX_LINES = 14;
const MAX_LINE_LENGTH = 240;
const MAX_CAUSES = 2;

interface Section {
  readonly label: string;
  readonly lines: readonly string[];
}

export interface UnmetWait {
  readonly awaited: WaitedFor;
  readonly isOpen: boolean;
}

/** `wait`: the last one that is still open, or has run out. */
export function reportLines(seen: Seen, wait: UnmetWait | null): string[] {
  const causes = findCauses(seen, wait?.awaited ?? null).slice(0, MAX_CAUSES);
  const isNew = (line: string): boolean => !causes.some((cause) => cause.includes(line));
  const refusals = seen.clients.flatMap((client) => client.errors.map((error) => refusalText(client, error)));
  const sections: Section[] = [
    { label: 'Waiting', lines: wait?.isOpen === true ? [waitText(wait.awaited)] : [] },
    { label: 'Likely', lines: causes },
    {
      label: 'Earlier',
      lines: seen.earlierWork.map((work) => `work may have outlasted the last clear. Then: ${work}`),
    },
    { label: 'Written', lines: writtenLines(seen) },
    { label: 'Refused', lines: refusals.filter(isNew) },
    { label: 'Group', lines: seen.groups.map(groupText) },
    { label: 'Fault', lines: seen.faults.filter(isNew) },
  ];
  const lines = fitted(sections, MAX_LINES - 1).flatMap(({ label, lines: shown }) =>
    shown.map((line) => `  ${label.padEnd(8)} ${line}`),
  );
  return ['Conclave: what the brokers saw during this test', ...lines].map(shortened);
}

/** Shortens the longest sections first. The last line of a shortened one counts what is missing. */
function fitted(sections: readonly Section[], maxLines: number): Section[] {
  const totalAt = (most: number): number => sections.reduce((sum, { lines }) => sum + Math.min(lines.length, most), 0);
  let most = maxLines;
  while (totalAt(most) > maxLines) most -= 1;
  return sections.map(({ label, lines }) => {
    if (lines.length <= most) return { label, lines };
    return { label, lines: [...lines.slice(0, most - 1), `and ${lines.length - most + 1} more`] };
  });
}

/** Clients choose their own names, which must not steer a terminal. */
function shortened(line: string): string {
  return printable(line.length > MAX_LINE_LENGTH ? `${line.slice(0, MAX_LINE_LENGTH - 1)}…` : line);
}

function waitText(awaited: WaitedFor): string {
  if (awaited.kind === 'messages') return `for ${counted(awaited.atLeast, 'message')} in topic ${awaited.topic}`;
  return `for the ${awaited.kind} of group ${awaited.groupId}`;
}

function writtenLines({ written, clients }: Seen): string[] {
  const lines = [...new Set(written.map(({ topic }) => topic))].sort().map((topic) => {
    const writers = clients.filter(({ writes }) => writes.includes(topic)).map(nameOf);
    const hidden = (['aborted', 'undecided'] as const).flatMap((kind) => {
      const count = sumOf(written, topic, kind);
      return count === 0 ? [] : `, and ${count} ${kind === 'aborted' ? kind : 'in an open transaction'}`;
    });
    const readers = clients.filter(({ reads }) => reads.includes(topic)).map(nameOf);
    const by = writers.length === 0 ? '' : ` by ${listed(writers)}`;
    const read = readers.length === 0 ? 'no client reads it' : `read by ${listed(readers)}`;
    return `${topic}: ${counted(sumOf(written, topic, 'messages'), 'message')}${hidden.join('')}${by}; ${read}`;
  });
  return lines.length === 0 ? ['nothing'] : lines;
}

function groupText({ groupId, state, members, subscribed, lag, waiting }: SeenGroup): string {
  const reads = subscribed.length === 0 ? '' : `, reads ${listed(subscribed)}`;
  const uncommitted = waiting ? `, ${counted(waiting, 'message')} in partitions without a commit` : '';
  return `${groupId}: ${state}, ${counted(members, 'member')}${reads}, ${lag === null ? 'no commit' : `lag ${lag}`}${uncommitted}`;
}
