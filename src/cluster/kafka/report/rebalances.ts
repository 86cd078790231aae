/** `cluster.rebalances()`: the history that the nodes keep, with the reasons that clients have given to the brokers. */
import type { Rebalance } from '../../../kafka/broker/findings/given-reasons.ts';
import { ClusterError } from '../../../base/errors/errors.ts';
import type { RebalanceCause, RecordedRebalance } from '../../../metadata/groups/recorded-rebalance.ts';
import type { MetadataStore } from '../../../metadata/store/metadata-store.ts';
import type { ReadOptions } from '../../../consensus/client/options.ts';
import { checkGroupId } from '../waits/group-waits.ts';
import type { RunningBrokers } from '../hosts/running-brokers.ts';

export async function listRebalances(
  store: MetadataStore,
  brokers: Pick<RunningBrokers, 'givenReasons'>,
  groupId: string,
  options: ReadOptions | undefined,
): Promise<Rebalance[]> {
  checkGroupId(groupId);
  const { value } = await store.query({ type: 'list_rebalances', groupId }, options);
  if (value === undefined) throw new ClusterError('GroupNotFound', `Group "${groupId}" does not exist.`);
  const reasons = brokers.givenReasons();
  const withReason = (cause: RebalanceCause): Rebalance['causes'][0] => {
    return { ...cause, clientReason: reasons.find(groupId, cause) };
  };
  return (value as RecordedRebalance[]).map(({ causes: [first, ...others], ...rebalance }) => {
    return { ...rebalance, causes: [withReason(first), ...others.map(withReason)] };
  });
}
