/** What became of a share group that a fault has struck. */
import { finishedBy, succeeded, textIn } from '../traffic.js';
import { counted, seconds } from '../words.js';
import type { Account } from './account.js';
import { NOTICEABLE_MS, SILENCE_MS, type Comparison, type Evidence } from './comparison.js';

const KEEP_POLLING =
  'If the failed acknowledgement has ended the consumer, keep polling instead: the group delivers the messages again.';

export function ofQueue({ run, quiet, earlier, hit, hasHung }: Comparison): Evidence[] {
  if (hit.group === null) return [];
  const name = run.groupLabel(hit.group);
  const open = Math.min(finishedIn(quiet, name), finishedIn(earlier, name)) - finishedIn(run, name);
  if (open <= 0) return [];
  const later = run.traffic.requests.filter(
    (each) => each.api === 'ShareFetch' && textIn(each, 'groupId') === hit.group && each.at >= hit.at && !each.fault,
  );
  const said = (kind: Evidence['kind'], fate: string, remedy?: string): Evidence[] => [
    { kind, text: `Share group ${name} ${fate}, with ${counted(open, 'message')} not accepted or rejected.`, remedy },
  ];
  const activeAt = later.at(-1)?.at;
  if (activeAt === undefined) return said(hasHung ? 'harm' : 'doubt', 'fetched nothing more', KEEP_POLLING);
  const redeliveredAt = later.find(({ shared }) => shared?.some(({ deliveryCount }) => deliveryCount > 1))?.answeredAt;
  if (activeAt - (redeliveredAt ?? Infinity) > SILENCE_MS) return said('harm', 'got its messages again, but went on');
  if (hasHung) return said('harm', 'stopped');
  if (activeAt - hit.at < NOTICEABLE_MS) return said('doubt', 'had only begun to recover when its record ends');
  return said('delay', `was still at work ${seconds(activeAt - hit.at)} after the fault began`);
}

/** A message is finished only once, so the confirmed ranges do not overlap. */
function finishedIn(account: Account, name: string): number {
  let count = 0;
  for (const request of account.traffic.requests.filter(succeeded)) {
    for (const range of finishedBy(request)) {
      const positionOf = (offset: number): number => account.locate(range, offset, request.at).position;
      if (account.groupLabel(textIn(request, 'groupId')) === name)
        count += positionOf(range.to) - positionOf(range.from);
    }
  }
  return count;
}
