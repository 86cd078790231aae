/**
 * The rules for brokers, as plainly as possible, on the one object of `naive-model.ts`. It shares only types with
 * `src/metadata`.
 */
import type { BrokerInfo, BrokerStatus, ClusterMetadata } from '../../src/metadata/model.ts';
import type { OperationData } from '../../src/metadata/operations.ts';
import { isId, require } from './refusal.ts';

/** Called after the broker has its new status. */
type StatusChanged = (id: number, before: BrokerStatus, renewed?: 'with its logs' | 'without') => void;

type Registered = OperationData['register_broker'];

export class NaiveBrokers {
  readonly #brokers: ClusterMetadata['brokers'];
  readonly #statusChanged: StatusChanged;
  readonly #timestamp: number;

  constructor({ brokers }: ClusterMetadata, statusChanged: StatusChanged, timestamp: number) {
    this.#brokers = brokers;
    this.#statusChanged = statusChanged;
    this.#timestamp = timestamp;
  }

  register(wanted: OperationData['register_broker'], index: number): BrokerInfo {
    const { id, addr, incarnationId, logsId } = wanted;
    const areNamed = incarnationId !== '' && logsId !== '';
    require(isId(id) && /^[a-z]+:[1-9]\d*$/.test(addr) && areNamed, 'InvalidArgument');
    const known = this.#brokers[id];
    if (known !== undefined) return this.#again(known, wanted, index);
    const broker = (this.#brokers[id] = this.#begun(wanted, index));
    this.#statusChanged(id, 'dead');
    return broker;
  }

  #begun({ id, addr, rack = '', resources, incarnationId, logsId }: Registered, index: number): BrokerInfo {
    const none = { diskTotalBytes: 0, diskUsedBytes: 0, diskAvailableBytes: 0, networkBandwidthBytesPerSecond: 0 };
    return {
      id,
      addr,
      status: 'alive',
      resources: { ...none, cpuCores: 0, memoryTotalBytes: 0, memoryUsedBytes: 0, ...resources },
      rack,
      registeredAt: this.#timestamp,
      lastHeartbeat: this.#timestamp,
      brokerEpoch: index,
      ...(incarnationId === undefined ? {} : { incarnationId }),
      ...(logsId === undefined ? {} : { logs: { id: logsId, since: index } }),
    };
  }

  #again(known: BrokerInfo, wanted: Registered, index: number): BrokerInfo {
    const { id, addr, rack = '', resources, incarnationId, logsId, takesOver } = wanted;
    require(incarnationId !== undefined, 'BrokerExists');
    if (incarnationId === known.incarnationId) {
      return Object.assign(known, { addr, rack, resources: { ...known.resources, ...resources } });
    }
    require(takesOver === true || known.status !== 'alive', 'BrokerExists');
    const broker = this.#begun(wanted, index);
    if (known.supervised === true) broker.supervised = true;
    const hasLost = known.logs !== undefined && logsId !== undefined && logsId !== known.logs.id;
    if (known.logs !== undefined && !hasLost) broker.logs = known.logs;
    this.#brokers[id] = broker;
    const renewed = hasLost ? 'without' : 'with its logs';
    this.#statusChanged(id, known.status, broker.logs === undefined ? undefined : renewed);
    return broker;
  }

  unregister({ id }: OperationData['unregister_broker']): null {
    require(isId(id), 'InvalidArgument');
    const broker = this.#brokers[id];
    require(broker !== undefined, 'BrokerNotFound');
    Reflect.deleteProperty(this.#brokers, id);
    this.#statusChanged(id, broker.status);
    return null;
  }

  update({ id, change }: OperationData['update_broker']): BrokerInfo {
    require(isId(id), 'InvalidArgument');
    const broker = this.#brokers[id];
    require(broker !== undefined, 'BrokerNotFound');
    const { status } = broker;
    Object.assign(broker, change, { resources: { ...broker.resources, ...change.resources } });
    this.#statusChanged(id, status);
    return broker;
  }

  fence(of: OperationData['fence_broker']): BrokerInfo {
    return this.#change(of, (status) => (isFenced(status) ? status : 'unreachable'));
  }

  unfence(of: OperationData['unfence_broker']): BrokerInfo {
    return this.#change(of, (status) => (isFenced(status) ? 'alive' : status));
  }

  beginControlledShutdown(of: OperationData['begin_controlled_shutdown']): BrokerInfo {
    return this.#change(of, (status) => (status === 'alive' ? 'draining' : status));
  }

  recordHeartbeats({ brokers }: OperationData['record_heartbeats']): BrokerInfo[] {
    for (const { brokerId, brokerEpoch, agoMs } of brokers) {
      require(isId(brokerId) && brokerEpoch >= 0 && agoMs >= 0, 'InvalidArgument');
    }
    require(new Set(brokers.map(({ brokerId }) => brokerId)).size === brokers.length, 'InvalidArgument');
    return brokers.flatMap(({ brokerId, brokerEpoch, agoMs, resources }) => {
      const broker = this.#brokers[brokerId];
      if (broker?.brokerEpoch !== brokerEpoch) return [];
      broker.supervised = true;
      broker.lastHeartbeat = Math.max(broker.lastHeartbeat, this.#timestamp - agoMs);
      Object.assign(broker.resources, resources);
      return [structuredClone(broker)];
    });
  }

  #change(of: OperationData['fence_broker'], statusAfter: (status: BrokerStatus) => BrokerStatus): BrokerInfo {
    require(isId(of.brokerId) && of.brokerEpoch >= 0, 'InvalidArgument');
    const broker = this.#brokers[of.brokerId];
    require(broker !== undefined, 'BrokerNotFound');
    require(broker.brokerEpoch === of.brokerEpoch, 'StaleEpoch');
    const { status } = broker;
    broker.status = statusAfter(status);
    this.#statusChanged(broker.id, status);
    return broker;
  }
}

function isFenced(status: BrokerStatus): boolean {
  return status === 'dead' || status === 'unreachable';
}
