/**
 * What each release of Apache Kafka offers to clients. The numbers are those of franz-go's `kversion` and of the
 * releases' own message definitions. Until 3.2 they describe a broker with ZooKeeper. From 3.3 on they describe one
 * with KRaft, together with the APIs that only ZooKeeper had then.
 */
import type { Api } from './api.ts';
import { CHANGES, SETTING_CHANGES } from './release-changes.ts';

const NEWEST_MINORS = { 2: 8, 3: 9, 4: 4 };

/** From the oldest to the newest. */
export const RELEASES: readonly string[] = Object.entries(NEWEST_MINORS).flatMap(([major, newest]) =>
  Array.from({ length: newest + 1 }, (_, minor) => `${major}.${minor}`),
);

/** `2.1=7 2.4=8`: nothing before release 2.1, then 7, and 8 from release 2.4 on. */
type History = string;

/** The newest version of each API. */
const APIS: Readonly<Partial<Record<string, History>>> = {
  Produce: '2.0=6 2.1=7 2.4=8 2.8=9 3.7=10 3.8=11 4.0=12 4.1=13',
  Fetch: '2.0=8 2.1=10 2.3=11 2.7=12 3.1=13 3.5=15 3.7=16 3.9=17 4.1=18',
  ListOffsets: '2.0=3 2.1=4 2.2=5 2.8=6 3.0=7 3.5=8 3.9=9 4.0=10 4.2=11',
  Metadata: '2.0=6 2.1=7 2.3=8 2.4=9 2.8=11 3.1=12 4.0=13',
  OffsetCommit: '2.0=4 2.1=6 2.3=7 2.4=8 3.7=9 4.2=10',
  OffsetFetch: '2.0=4 2.1=5 2.4=6 2.5=7 3.0=8 3.7=9 4.2=10',
  FindCoordinator: '2.0=2 2.4=3 3.0=4 3.8=5 3.9=6',
  JoinGroup: '2.0=3 2.2=4 2.3=5 2.4=6 2.5=7 3.2=9',
  Heartbeat: '2.0=2 2.3=3 2.4=4',
  LeaveGroup: '2.0=2 2.4=4 3.2=5',
  SyncGroup: '2.0=2 2.3=3 2.4=4 2.5=5',
  DescribeGroups: '2.0=2 2.3=3 2.4=5 4.0=6',
  ListGroups: '2.0=2 2.4=3 2.6=4 3.8=5',
  SaslHandshake: '2.0=1',
  ApiVersions: '2.0=2 2.4=3 3.9=4 4.4=5',
  CreateTopics: '2.0=3 2.4=5 2.7=6 2.8=7',
  DeleteTopics: '2.0=2 2.1=3 2.4=4 2.7=5 2.8=6',
  DeleteRecords: '2.0=1 2.6=2',
  InitProducerId: '2.0=1 2.4=2 2.5=3 2.7=4 3.8=5',
  OffsetForLeaderEpoch: '2.0=1 2.1=2 2.3=3 2.8=4',
  AddPartitionsToTxn: '2.0=1 2.7=2 2.8=3 3.6=4 3.8=5',
  AddOffsetsToTxn: '2.0=1 2.7=2 2.8=3 3.8=4',
  EndTxn: '2.0=1 2.7=2 2.8=3 3.8=4 4.0=5',
  WriteTxnMarkers: '2.0=0 2.8=1 4.2=2',
  TxnOffsetCommit: '2.0=1 2.1=2 2.5=3 3.8=4 4.0=5 4.4=6',
  DescribeAcls: '2.0=1 2.5=2 3.3=3',
  CreateAcls: '2.0=1 2.5=2 3.3=3',
  DeleteAcls: '2.0=1 2.5=2 3.3=3',
  DescribeConfigs: '2.0=2 2.6=3 2.8=4',
  AlterConfigs: '2.0=1 2.8=2',
  AlterReplicaLogDirs: '2.0=1 2.8=2',
  DescribeLogDirs: '2.0=1 2.6=2 3.2=3 3.3=4 4.3=5',
  SaslAuthenticate: '2.0=0 2.2=1 2.5=2',
  CreatePartitions: '2.0=1 2.5=2 2.7=3',
  CreateDelegationToken: '2.0=1 2.4=2 3.3=3',
  RenewDelegationToken: '2.0=1 2.5=2',
  ExpireDelegationToken: '2.0=1 2.5=2',
  DescribeDelegationToken: '2.0=1 2.5=2 3.3=3',
  DeleteGroups: '2.0=1 2.4=2 4.4=3',
  ElectLeaders: '2.2=0 2.4=2',
  IncrementalAlterConfigs: '2.3=0 2.4=1',
  AlterPartitionReassignments: '2.4=0 4.1=1',
  ListPartitionReassignments: '2.4=0',
  OffsetDelete: '2.4=0',
  DescribeClientQuotas: '2.6=0 2.8=1',
  AlterClientQuotas: '2.6=0 2.8=1',
  DescribeUserScramCredentials: '2.7=0',
  AlterUserScramCredentials: '2.7=0',
  DescribeQuorum: '3.3=1 3.9=2',
  UpdateFeatures: '2.7=0 3.3=1 4.0=2',
  DescribeCluster: '2.8=0 3.7=1 4.0=2',
  DescribeProducers: '2.8=0',
  UnregisterBroker: '3.3=0',
  DescribeTransactions: '3.0=0',
  ListTransactions: '3.0=0 3.8=1 4.1=2',
  ConsumerGroupHeartbeat: '3.7=0 4.0=1',
  ConsumerGroupDescribe: '3.8=0 4.0=1',
  ListConfigResources: '3.7=0 4.1=1',
  DescribeTopicPartitions: '3.8=0',
  ShareGroupHeartbeat: '4.1=1',
  ShareGroupDescribe: '4.1=1',
  ShareFetch: '4.1=1 4.2=2',
  ShareAcknowledge: '4.1=1 4.2=2',
  InitializeShareGroupState: '4.1=0',
  ReadShareGroupState: '4.1=0',
  WriteShareGroupState: '4.1=0 4.2=1',
  DeleteShareGroupState: '4.1=0',
  ReadShareGroupStateSummary: '4.1=0 4.2=1',
  DescribeShareGroupOffsets: '4.1=0 4.2=1',
  AlterShareGroupOffsets: '4.1=0',
  DeleteShareGroupOffsets: '4.1=0',
  AddRaftVoter: '3.9=0 4.2=1',
  RemoveRaftVoter: '3.9=0',
  StreamsGroupHeartbeat: '4.2=0 4.4=1',
  StreamsGroupDescribe: '4.2=0 4.4=1',
  StreamsGroupTopologyDescriptionUpdate: '4.4=0',
  UnregisterController: '4.4=0',
};

const METADATA = '3.3=7 3.4=8 3.5=11 3.6=14 3.7=19 3.8=20 3.9=21 4.0=25 4.1=27 4.2=29 4.3=30 4.4=33';

/** The lowest and the highest level that a broker supports, and the level of a new cluster. 0 means switched off. */
const FEATURES: Readonly<Record<string, readonly [lowest: History, highest: History, level: History]>> = {
  'metadata.version': ['3.3=1 4.0=7', METADATA, METADATA],
  // At level 1, clients can change the voters.
  'kraft.version': ['', '3.9=1', ''],
  // Newer producers then let the leader add partitions to their transactions, and change their epoch each time.
  'transaction.version': ['', '4.0=2', '4.0=2'],
  'group.version': ['', '4.0=1', '4.0=1'],
  'eligible.leader.replicas.version': ['', '4.0=1', '4.1=1'],
  'share.version': ['', '4.1=1 4.4=2', '4.2=1 4.4=2'],
  'streams.version': ['', '4.2=1', '4.2=1'],
};

export interface Feature {
  readonly name: string;
  readonly minVersion: number;
  readonly maxVersion: number;
  readonly level: number;
}

export class Release {
  readonly name: string;
  readonly features: readonly Feature[];
  readonly #newest: ReadonlyMap<string, number | undefined>;

  constructor(name: string) {
    this.name = name;
    this.#newest = new Map(Object.entries(APIS).map(([api, history = '']) => [api, this.#valueIn(history)]));
    this.features = Object.entries(FEATURES).flatMap(([feature, histories]) => {
      const [minVersion = 0, maxVersion, level = 0] = histories.map((history) => this.#valueIn(history));
      return maxVersion === undefined ? [] : [{ name: feature, minVersion, maxVersion, level }];
    });
  }

  /** -1: the release does not have the API. */
  readonly newestOf = ({ name }: Pick<Api, 'name'>): number => this.#newest.get(name) ?? -1;

  levelOf(feature: string): number {
    return this.features.find(({ name }) => name === feature)?.level ?? 0;
  }

  has(change: keyof typeof CHANGES): boolean {
    return !this.isBefore(CHANGES[change]);
  }

  /** `name`: a topic setting of any release. */
  hasTopicSetting(name: string): boolean {
    const { added, removed } = SETTING_CHANGES[name] ?? {};
    return (added === undefined || !this.isBefore(added)) && (removed === undefined || this.isBefore(removed));
  }

  /** Undefined: the topic setting has its newest default. */
  formerDefaultOf(name: string): string | undefined {
    const steps = SETTING_CHANGES[name]?.defaultBefore?.split(' ').map((step) => step.split('='));
    return steps?.find(([release = '']) => this.isBefore(release))?.[1];
  }

  isBefore(other: string): boolean {
    return RELEASES.indexOf(this.name) < RELEASES.indexOf(other);
  }

  #valueIn(history: History): number | undefined {
    const reached = history.split(' ').findLast((step) => step !== '' && !this.isBefore(step.replace(/=.*/, '')));
    return reached === undefined ? undefined : Number(reached.replace(/.*=/, ''));
  }
}

const made = new Map<string | undefined, Release>();

/** The release that brokers with these options stand for. Default: the newest. */
export function releaseOf({ kafkaVersion }: { readonly kafkaVersion?: string | undefined }): Release {
  return made.getOrInsertComputed(kafkaVersion, () => new Release(kafkaVersion ?? RELEASES.at(-1) ?? ''));
}

export const RELEASE_FORM = `a release of Apache Kafka from ${RELEASES[0] ?? ''} to ${RELEASES.at(-1) ?? ''}, such as 3.6 or 3.6.2`;

/** Drops the number of a patch, since patches add no APIs. Undefined: there is no such release. */
export function findRelease(text: string): string | undefined {
  const [, name] = /^(\d\.\d)(\.\d{1,2})?$/.exec(text) ?? [];
  return RELEASES.find((known) => known === name);
}
