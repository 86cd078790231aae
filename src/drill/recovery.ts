/** Whether a client has got over a fault while the test still ran. A test that ends earlier has checked nothing. */
import { isCommit, laterInGroup, sentLater, succeeded, writesOf, type Aftermath } from './traffic.js';

/** The client has written to the topic again. With `acks=0` it gets no response, so the broker's word counts. */
export function hasWrittenAgain({ requests, hit }: Aftermath): boolean {
  return writesOf({ requests }).some(
    ({ request, topic, offset }) =>
      request.at >= hit.at && request.fault !== hit.faultId && topic === hit.subject && offset !== null,
  );
}

/** The group has committed since the fault, or its member has read on after a new join. */
export function hasReadOn(aftermath: Aftermath): boolean {
  const later = laterInGroup(aftermath);
  const { overAt, faultId } = aftermath.hit;
  if (overAt === null) return false;
  if (later.some((each) => isCommit(each) && succeeded(each) && each.fault !== faultId && each.at >= overAt))
    return true;
  const joined = later.find(
    (each) => succeeded(each) && (each.api === 'SyncGroup' || each.answer?.['assignment'] instanceof Object),
  );
  return (
    joined !== undefined && sentLater(aftermath).some(({ at, delivered }) => at >= joined.at && delivered.length > 0)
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
