/**
 * The target of an import or the source of an export: a folder without a running cluster, or a running cluster, reached
 * through HTTP. `import.ts` and `export.ts` do the work.
 */

import { readMetadata, startCluster } from '../../index.ts';
import type { BrokerInfo, ClusterMetadata, MetadataStore, PartitionInfo, Wait } from '../../index.ts';
import { WITHOUT_HEARTBEATS } from '../up/heartbeats.ts';
import type { BrokerDefaults } from '../input/topic-review.ts';
import type { Progress } from '../output/progress.ts';
import type { FilledStore } from '../up/provision.ts';
import { connect, segment, type Remote } from '../remote/remote.ts';
import { batchTopics } from './topic-batches.ts';
import { packageVersion } from '../../base/versions/package-version.ts';

/** A request with this many partitions stays within the size limit, whatever their names are. */
const PARTITIONS_AT_ONCE = 1_000;

/** As given on the command line. */
export type LocationRequest = { data: string } | { url: string; token: string | null };

/** The methods of a store that an import uses. */
export type ImportedStore = FilledStore & Pick<MetadataStore, 'alterReassignments'>;

export interface Location {
  /** Shown in messages. */
  name: string;
  /** The complete metadata at one moment. */
  metadata(): Promise<ClusterMetadata>;
  /** Null if no broker runs. */
  brokerDefaults(found: ClusterMetadata): Promise<BrokerDefaults | null>;
  /** Runs calls on the store. `wait` applies to all of them together. */
  change(wait: Wait, progress: Progress, calls: (store: ImportedStore) => Promise<void>): Promise<void>;
}

/** `timeoutMs` limits the whole command. If it is null, each call to a running cluster has its own limit. */
export function locationOf(request: LocationRequest, timeoutMs: number | null, interrupt: AbortSignal): Location {
  if ('data' in request) return folder(request.data);
  return running(connect({ ...request, version: packageVersion(), timeoutMs, interrupt }));
}

function folder(dataDir: string): Location {
  return {
    name: dataDir,
    metadata: async () => (await readMetadata(dataDir)).state,
    brokerDefaults: () => Promise.resolve(null),
    async change(wait, progress, calls) {
      progress.begin(`Starting the nodes of ${dataDir}`);
      const cluster = await startCluster({ ...WITHOUT_HEARTBEATS, dataDir, ...startLimits(wait) });
      try {
        progress.begin(`Importing into ${dataDir}`);
        await calls(cluster.store());
        progress.begin(`Stopping the nodes of ${dataDir}`);
      } finally {
        await cluster.stop();
      }
    },
  };
}

function startLimits({ timeoutMs, signal }: Wait): { startTimeoutMs?: number; signal?: AbortSignal } {
  return {
    ...(timeoutMs === undefined ? {} : { startTimeoutMs: timeoutMs }),
    ...(signal === undefined ? {} : { signal }),
  };
}

function running(remote: Remote): Location {
  return {
    name: remote.url,
    metadata: async () => (await remote.get('/metadata')) as ClusterMetadata,
    async brokerDefaults({ brokers }) {
      const count = Object.values(brokers).filter(
        ({ logs, status }) => logs !== undefined && status === 'alive',
      ).length;
      return count === 0 ? null : { ...((await remote.get('/topic-defaults')) as object), count };
    },
    async change(_, progress, calls) {
      progress.begin(`Importing into ${remote.url}`);
      await calls(storeAt(remote));
    },
  };
}

/** Sends one request at a time, since services limit their rate. */
function storeAt(remote: Remote): ImportedStore {
  let last: Promise<unknown> = Promise.resolve();
  const send = <Result>(...request: Parameters<Remote['send']>): Promise<Result> => {
    const sent = last.then(() => remote.send(...request)) as Promise<Result>;
    last = sent.catch(() => undefined);
    return sent;
  };
  const createTopic = batchTopics((topics) => send('POST', '/topic-batches', { topics }));
  return {
    registerBroker: (broker) => send<BrokerInfo>('POST', '/brokers', broker),
    updateBroker: (id, change) => send<BrokerInfo>('PATCH', `/brokers/${id}`, change),
    createTopic: (name, spec) => createTopic({ name, ...spec }),
    async createPartitions(partitions) {
      const created: PartitionInfo[] = [];
      for (let first = 0; first < partitions.length; first += PARTITIONS_AT_ONCE) {
        const some = partitions.slice(first, first + PARTITIONS_AT_ONCE);
        created.push(...(await send<PartitionInfo[]>('POST', '/partitions', { partitions: some })));
      }
      return created;
    },
    deleteTopic: (name) => send<undefined>('DELETE', `/topics/${segment(name)}`),
    alterReassignments: (changes) => send('POST', '/reassignments', { changes }),
  };
}
