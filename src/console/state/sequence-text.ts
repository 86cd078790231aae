/** The words on the rows of the sequence diagram. */
import { describeFields, describeLinkItem, linkNameOf } from '../../consensus/transport/link-item-text.ts';
import type { LinkMessage } from '../../consensus/transport/link-items.ts';
import type { MessageRow, Row } from './sequence.ts';

/** What is written above the arrow. */
export function labelOf(row: Row): string {
  if (!('count' in row)) return labelOfMark(row);
  const { item, count, accepted, isFolded } = row;
  const name = `${item.kind}, term ${item.term}`;
  if (item.dropped) return `${name}: ${count > 1 ? `${count} ` : ''}dropped`;
  if (item.kind === 'appendEntries' && isFolded) return `${name}: ${count} sent, ${accepted} acknowledged`;
  return `${name}${isFolded && count > 1 ? `: ${count} times` : outcomeOf(item)}`;
}

function labelOfMark({ item, more }: Exclude<Row, MessageRow>): string {
  if (item.kind === 'gap') return 'not watched for a while';
  if (more === undefined || !('peer' in item)) return describeLinkItem(item);
  return `${1 + more.length} links are ${item.kind}: ${[item, ...more].map(linkNameOf).join(', ')}`;
}

export function detailsOf({ item, from, to, count, isFolded }: MessageRow): string {
  const first = isFolded && count > 1 ? ` The first of ${count} messages:` : '';
  return `${from.join(', ')} → ${to.join(', ')} ${item.kind}${item.dropped ? ', dropped' : ''}.${first} ${describeFields(item)}`;
}

function outcomeOf(message: LinkMessage): string {
  if ('granted' in message) return message.granted ? ': granted' : ': refused';
  if ('lastLogIndex' in message) return `: log ends at ${message.lastLogIndex} of term ${message.lastLogTerm}`;
  if (message.kind === 'appendEntries')
    return `: ${message.entries} ${message.entries === 1 ? 'entry' : 'entries'} after index ${message.previousIndex} of term ${message.previousTerm}`;
  if (message.kind !== 'appendResponse') return '';
  return message.success ? `: matches up to ${message.index}` : `: no match at ${message.index}`;
}
