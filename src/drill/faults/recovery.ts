/** Whether a client has got over a fault while the test still ran. A test that ends earlier has checked nothing. */
import { finishedBy, isCommit, succeeded, textIn, writesOf, type Aftermath } from '../recording.js';

/** In this time after its start, a successor would have taken up what was left. */
const IDLE_MS = 1_000;

/** The client has written to the topic again. With `acks=0` it gets no response, so the broker's word counts. */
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

/** The write has taken effect, so a successor may have nothing to write. It has had the time to. */
export function hasSuccessorIdled({ hit, endedAt }: Aftermath): boolean {
  return hit.overAt !== null && endedAt - hit.overAt >= IDLE_MS;
}

/** The group has committed since the fault. If it never commits, its member has got further messages. */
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

/** The group has committed all that its client was given, so a successor has nothing to do. */
export function hasNothingLeft({ requests, hit }: Aftermath): boolean {
  const commits = requests.flatMap((each) => (textIn(each, 'groupId') === hit.group ? each.commits : []));
  return requests
    .flatMap((each) => (each.clientId === hit.clientId && each.listener === hit.listener ? each.delivered : []))
    .every(({ topic, partition, to }) =>
      commits.some((each) => each.topic === topic && each.partition === partition && each.offset >= to),
    );
}

/** The share group has accepted or rejected messages since. */
export function hasAcceptedAgain({ requests, hit }: Aftermath): boolean {
  return requests.some(
    (each) =>
      each.at >= hit.at && textIn(each, 'groupId') === hit.group && succeeded(each) && finishedBy(each).length > 0,
  );
}

/** The producer has ended a transaction since, or has begun again with a new epoch. */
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
