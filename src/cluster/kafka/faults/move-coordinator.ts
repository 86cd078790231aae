/** `cluster.moveCoordinator()`: records the choice in the metadata, and waits until the running brokers know it. */
import { isServing } from '../../../metadata/coordinator-choice.ts';
import { ClusterError, invalid } from '../../../base/errors/errors.ts';
import type { KafkaClient } from '../../../kafka/client/client.ts';
import {
  COORDINATOR_KINDS,
  coordinatorResource,
  type CoordinatorKind,
} from '../../../metadata/settings/resource-settings.ts';
import type { MetadataStore } from '../../../metadata/store/metadata-store.ts';
import { readOptions } from '../../../consensus/client/options.ts';
import { deadlineIn } from '../../../consensus/client/waiting.ts';
import { withClient, type HelperContext } from '../helpers/helper-client.ts';

export interface Move {
  readonly target: unknown;
  readonly brokerId: number | undefined;
  /** The brokers that run in this process, sorted. */
  readonly brokerIds: readonly number[];
}

export function moveCoordinator(cluster: HelperContext, store: MetadataStore, move: Move): Promise<number> {
  const [kind, key] = readTarget(move.target);
  /** Null if that broker does not respond. */
  const findAt = (client: KafkaClient, id: number | null): Promise<number | null> =>
    client.findCoordinator(key, COORDINATOR_KINDS.indexOf(kind), id).then(
      ({ nodeId }) => nodeId,
      () => null,
    );
  const deadline = deadlineIn(cluster.timeoutMs, null, `the coordinator of "${key}" to move`);
  return withClient(cluster, deadline, 'OutcomeUnknown', async (client) => {
    const serving = (await store.listBrokers()).filter(isServing).map(({ id }) => id);
    const running = move.brokerIds.filter((id) => serving.includes(id));
    const present = await findAt(client, null);
    const others = running.filter((id) => id !== present);
    const chosen = move.brokerId ?? others.find((id) => id > (present ?? 0)) ?? others[0];
    if (chosen === undefined) throw new ClusterError('NotEnoughBrokers', 'No other broker is running.');
    if (!running.includes(chosen)) throw invalid(`Broker ${chosen} is not running.`);
    const changes = [{ setting: 'broker', value: String(chosen) }];
    await store.propose({ type: 'alter_settings', data: { ...coordinatorResource(kind, key), changes } });
    for (const id of running) {
      while (((await findAt(client, id)) ?? chosen) !== chosen)
        await client.pause(`broker ${id} does not know the new coordinator yet`);
    }
    return chosen;
  });
}

function readTarget(target: unknown): readonly [CoordinatorKind, string] {
  const given = readOptions(target, COORDINATOR_KINDS);
  const [kind, other] = COORDINATOR_KINDS.filter((each) => given[each] !== undefined);
  const key = kind === undefined ? undefined : given[kind];
  if (kind !== undefined && other === undefined && typeof key === 'string') return [kind, key];
  throw invalid("Specify either a group or a transactional id, such as { group: 'billing' }.");
}
