/** The text for a cluster event: one line, made from plain data whose fields depend on the kind. */
import type { ClusterEvent, HealthProblem } from '../../index.ts';
import { faultsEventText } from '../../cluster/faults/link-fault-text.ts';
import { describeTransfer } from '../../cluster/leadership/transfer-reason.ts';
import { reasonText } from './reason-text.ts';

export interface EventLine {
  /** The lines are numbered in the order of their arrival. */
  readonly number: number;
  readonly at: number;
  readonly kind: string;
  readonly text: string;
  readonly tone: 'plain' | 'good' | 'bad';
}

export const MAX_LINES = 200;

export function eventLine(number: number, event: ClusterEvent): EventLine {
  const { at, kind } = event;
  const { text, tone } = describe(event);
  return { number, at, kind, text, tone };
}

/** Separates the events of two runs of the process. */
export function restartLine(number: number, at: number): EventLine {
  return {
    number,
    at,
    kind: 'restart',
    text: 'the process started again; the events below are from an earlier run',
    tone: 'bad',
  };
}

function describe(event: ClusterEvent): Pick<EventLine, 'text' | 'tone'> {
  switch (event.kind) {
    case 'leader':
      return describeLeader(event);
    case 'controller':
      return describeController(event);
    case 'health':
      return describeHealth(event);
    case 'finding':
      return { text: String(event['message']), tone: 'plain' };
    case 'node':
      return describeNode(event);
    case 'link':
      return describeLink(event);
    case 'membership':
      return { text: `voters ${idsText(event['voters'])}; learners ${idsText(event['learners'])}`, tone: 'plain' };
    default:
      return describeOther(event);
  }
}

function describeLeader({ leader, term, ...details }: ClusterEvent): Pick<EventLine, 'text' | 'tone'> {
  if (typeof leader !== 'number') return { text: 'no leader', tone: 'bad' };
  return { text: `node ${leader} leads in term ${String(term)}${describeTransfer(details)}`, tone: 'good' };
}

function describeController({ writer, here, term }: ClusterEvent): Pick<EventLine, 'text' | 'tone'> {
  if (typeof writer !== 'string') return { text: 'no process leads', tone: 'bad' };
  return { text: `${here === true ? 'this' : 'another'} process leads in term ${String(term)}`, tone: 'good' };
}

/** Describes a health event. It covers only the nodes, so the line does not call the whole cluster healthy. */
function describeHealth({ healthy, reasons }: ClusterEvent): Pick<EventLine, 'text' | 'tone'> {
  const texts = Array.isArray(reasons) ? (reasons as HealthProblem[]).map(reasonText) : [];
  if (healthy === true) return { text: ['connected and up to date', ...texts].join('; '), tone: 'good' };
  return { text: texts.join('; '), tone: 'bad' };
}

function describeNode(event: ClusterEvent): Pick<EventLine, 'text' | 'tone'> {
  const { node, change, stopReason } = event;
  if (change === 'diverged') return { text: String(event['message']), tone: 'bad' };
  const why = typeof stopReason === 'string' && stopReason !== change ? ` (${stopReason})` : '';
  const tone = change === 'stopped' ? 'bad' : change === 'started' ? 'good' : 'plain';
  return { text: `node ${String(node)} ${String(change)}${why}`, tone };
}

function describeLink({ ends, change, ...more }: ClusterEvent): Pick<EventLine, 'text' | 'tone'> {
  const name = Array.isArray(ends) ? ends.join('–') : '';
  const { at: _at, kind: _kind, ...details } = more;
  if (change === 'faults') return { text: `link ${name} ${faultsEventText(details)}`, tone: 'plain' };
  const tone = change === 'cut' ? 'bad' : change === 'healed' ? 'good' : 'plain';
  return {
    text: [`link ${name} ${String(change)}`, fieldsText(details)].filter((part) => part !== '').join(', '),
    tone,
  };
}

function idsText(members: unknown): string {
  return (members as readonly { readonly id: number }[]).map(({ id }) => id).join(', ') || 'none';
}

function fieldsText(details: object): string {
  return Object.entries(details)
    .filter(([, value]) => value !== null)
    .map(([name, value]) => `${name} ${typeof value === 'object' ? JSON.stringify(value) : String(value)}`)
    .join(', ');
}

function describeOther({ at: _at, kind: _kind, ...details }: ClusterEvent): Pick<EventLine, 'text' | 'tone'> {
  return { text: fieldsText(details), tone: 'plain' };
}
