/**
 * Checks whether a client recovered from a fault while the test still ran. A test that ends earlier has checked
 * nothing.
 */
import { finishedBy, isCommit, succeeded, textIn, writesOf, type Aftermath } from '../recording.ts';

/** Within this time after its start, a successor would have picked up the remaining work. */
const IDLE_MS = 1_000;

/**
 * Whether the client has written to the topic again. With `acks=0` there is no response, so the broker's record
 * decides.
 */
export function hasWrittenAgain({ requests, hit }: Aftermath): boolean {
  return writesOf({ requests }).some(
    ({ request, topic, offset }) =>
      request.at >= hit.at && request.fault !== hit.faultId && topic === hit.subject && offset !== null,
  );
}

/** Like `hasWrittenAgain`, but what the instance had sent before its end does not count. */
export function hasWrittenSinceEnd(aftermath: Aftermath): boolean {
  const { hit } = aftermath;
  const [end] = hit.ended;
  return end !== undefined && hasWrittenAgain({ ...aftermath, hit: { ...hit, at: end.at + 1 } });
}

/** Whether a successor has had time to write. The write has taken effect, so it may have nothing left to write. */
export function hasSuccessorIdled({ hit, endedAt }: Aftermath): boolean {
  return hit.overAt !== null && endedAt - hit.overAt >= IDLE_MS;
}

/**
 * Whether the group has committed since the fault or, if it never commits, its member has received further messages.
 */
export function hasReadOn({ requests, hit }: Aftermath): boolean {
  const commits = requests.filter((each) => isCommit(each) && textIn(each, 'groupId') === hit.group);
  if (hit.overAt === null) return false;
  const { overAt } = hit;
  if (commits.length > 0) return commits.some((each) => each.at >= overAt && succeeded(each));
  return requests.some(
    ({ at, clientId, delivered }) => at >= overAt && clientId === hit.clientId && delivered.length > 0,
  );
}

/** Like `hasReadOn`, but the commit of an instance that is shutting down counts too. */
export function hasWorkedOn(aftermath: Aftermath): boolean {
  const { hit } = aftermath;
  return hasReadOn({ ...aftermath, hit: { ...hit, overAt: hit.at } });
}

/** Whether the group has committed everything delivered to its client, so that a successor has nothing to do. */
export function hasNothingLeft({ requests, hit }: Aftermath): boolean {
  const commits = requests.flatMap((each) => (textIn(each, 'groupId') === hit.group ? each.commits : []));
  return requests
    .flatMap((each) => (each.clientId === hit.clientId && each.listener === hit.listener ? each.delivered : []))
    .every(({ topic, partition, to }) =>
      commits.some((each) => each.topic === topic && each.partition === partition && each.offset >= to),
    );
}

/** Whether the share group has accepted or rejected messages since the fault. */
export function hasAcceptedAgain({ requests, hit }: Aftermath): boolean {
  return requests.some(
    (each) =>
      each.at >= hit.at && textIn(each, 'groupId') === hit.group && succeeded(each) && finishedBy(each).length > 0,
  );
}

/** Whether the producer has ended a transaction since the fault, or has restarted with a new epoch. */
export function hasResumedTransactions({ requests, hit }: Aftermath): boolean {
  return requests.some(
    (each) =>
      each.at >= hit.at &&
      each.fault !== hit.faultId &&
      succeeded(each) &&
      ['EndTxn', 'InitProducerId'].includes(each.api) &&
      each.request['transactionalId'] === hit.subject,
  );
}
