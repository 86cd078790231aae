/** Finds the APIs and errors that a test names. Throws `InvalidArgument` with the nearest known name. */
import { invalid } from '../../../base/errors/errors.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { Release } from '../../protocol/releases.ts';
import { unknownName } from '../../../base/input/known-names.ts';
import { COORDINATOR_KINDS } from '../../../metadata/settings/resource-settings.ts';
import { HANDLERS } from '../apis/handlers.ts';
import type { Disturbance } from './fault-messages.ts';
import { KEY_FIELDS, selectsPartitions } from './fault-selection.ts';

const BY_NAME = new Map(Array.from(HANDLERS.values(), (handler) => [handler.api.name, handler]));
/** The other APIs of Kafka 4.4. The brokers do not offer them, so no client sends them and their faults never fire. */
const NOT_OFFERED = `LeaderAndIsr StopReplica UpdateMetadata ControlledShutdown WriteTxnMarkers AlterReplicaLogDirs
  CreateDelegationToken RenewDelegationToken ExpireDelegationToken DescribeDelegationToken Vote BeginQuorumEpoch
  EndQuorumEpoch AlterPartition UpdateFeatures Envelope FetchSnapshot BrokerRegistration BrokerHeartbeat
  UnregisterBroker AllocateProducerIds ControllerRegistration GetTelemetrySubscriptions PushTelemetry
  AssignReplicasToDirs AddRaftVoter RemoveRaftVoter UpdateRaftVoter StreamsGroupTopologyDescriptionUpdate
  UnregisterController`.split(/\s+/);
const WITH_OFFSETS = ['Produce', 'Fetch', 'OffsetCommit', 'TxnOffsetCommit'];
const LARGEST_CODE = 2 ** 15 - 1;

export function findApi(name: unknown): string {
  const text = typeof name === 'string' ? name : typeof name;
  if (BY_NAME.has(text) || NOT_OFFERED.includes(text)) return text;
  throw invalid(unknownName(text, [...BY_NAME.keys()], 'API'));
}

export function isOffered(api: string, release: Release): boolean {
  return BY_NAME.has(api) && release.newestOf({ name: api }) >= 0;
}

/** Refuses a fault that selects by something which the requests of this API do not contain. */
export function checkSelectable(api: string, fault: Omit<Disturbance, 'id'>): void {
  const handler = BY_NAME.get(api);
  if (handler === undefined) return;
  if (fault.offset !== null && !WITH_OFFSETS.includes(api)) {
    throw invalid(`${api} requests cannot be selected by offset. Only these can: ${WITH_OFFSETS.join(', ')}.`);
  }
  if (selectsPartitions(fault) && !handler.partitions)
    throw invalid(`${api} requests cannot be selected by topic or partition, because they name no partitions.`);
  for (const kind of COORDINATOR_KINDS) {
    const isNamed = api === 'FindCoordinator' || KEY_FIELDS[kind].some((field) => field in handler.api.requestFields);
    if (fault[kind] !== null && !isNamed)
      throw invalid(`${api} requests name no ${kind}. Select them by clientId instead.`);
  }
}

export function findError(error: unknown): number {
  if (typeof error === 'number' && Number.isInteger(error) && error >= -1 && error <= LARGEST_CODE) return error;
  const code = Object.entries(ErrorCode).find(([name]) => name === error)?.[1];
  if (code !== undefined) return code;
  const nearest = unknownName(String(error), Object.keys(ErrorCode), 'error');
  throw invalid(`${nearest} You can also use any numeric error code of the Kafka protocol.`);
}
