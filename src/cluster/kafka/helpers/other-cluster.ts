/** Connects the test helpers to a cluster outside this process, using only the Kafka protocol. */
import { ClusterError, invalid } from '../../../base/errors/errors.ts';
import { KafkaError, type KafkaClient } from '../../../kafka/client/client.ts';
import { ConnectionLost } from '../../../kafka/client/connection.ts';
import {
  describeClassicGroup,
  describeConsumerGroup,
  describeShareGroup,
  describeStreamsGroup,
  readOffsets,
} from '../../../kafka/client/group-offsets.ts';
import { Network, type NetworkOptions } from '../../../kafka/client/network.ts';
import { readStartOffsets } from '../../../kafka/client/share-groups.ts';
import { bytesToText } from '../../../metadata/groups/bytes-as-text.ts';
import { readAssignment, topicsInBytes } from '../../../metadata/groups/consumer-data.ts';
import { inputsOf } from '../../../metadata/groups/streams/model.ts';
import { partitionId } from '../../../metadata/model.ts';
import { performance } from '../../../base/time/real-time.ts';
import { endsBy, remainingMs, type Deadline } from '../../../consensus/client/waiting.ts';
import { codeOf } from '../../../base/errors/system-errors.ts';
import type { GroupFacts, PositionWatch, HelperContext } from './helper-client.ts';
import { askOtherRegistry } from './other-registry.ts';
import { asSentence } from '../../../base/text/words.ts';
import { sleep } from '../../../base/time/sleep.ts';

const BETWEEN_ATTEMPTS_MS = 50;
/** The time allowed for a consumer to look up its offsets after its assignment. No broker reports that step. */
const POSITION_MS = 2_000;

type Options = Omit<NetworkOptions, 'signal'> & { readonly registryUrl: URL | null };

export async function connectOtherCluster(
  options: Options,
  timeoutMs: number,
  deadline: Deadline,
): Promise<HelperContext & { close(): void }> {
  const network = new Network({ ...options, signal: new AbortController().signal });
  await endsBy(network.check(), deadline).catch((error: unknown) => {
    network.close();
    throw explained(error, options);
  });
  /** The groups that were share groups when last described. */
  const shareGroups = new Set<string>();
  return {
    timeoutMs,
    exchange: (broker, request) => network.exchange(broker, request),
    reachRegistry: (until) => askOtherRegistry(options.registryUrl, until),
    update: (brokers) => network.update(brokers),
    createPollDelay: (until) => async () => {
      if (network.isClosed) throw new ClusterError('Stopped', 'The connection to Kafka is closed.');
      await sleep(Math.min(BETWEEN_ATTEMPTS_MS, remainingMs(until)));
    },
    describeGroup: (client, groupId) => describeGroup(client, groupId, network, shareGroups),
    readOffsets: (client, groupId) => (shareGroups.has(groupId) ? readStartOffsets : readOffsets)(client, groupId),
    watchPositions: (groupId) => Promise.resolve(() => watchAssignments(groupId)),
    close: () => network.close(),
  };
}

function explained(error: unknown, { tls, credentials }: Options): unknown {
  if (error instanceof KafkaError) {
    const advice = credentials === null ? 'Pass the credentials in the sasl option.' : null;
    return invalid(withAdvice(error, advice), { kafka: error.code });
  }
  if (error instanceof ClusterError) return error;
  if (!(error instanceof ConnectionLost)) {
    return new ClusterError('BrokerNotFound', 'The server does not respond like a Kafka broker.', {}, { cause: error });
  }
  if (error.failure === 'outdated')
    return new ClusterError('UnsupportedVersion', withAdvice(error, 'Use Kafka 2.8 or later.'));
  return new ClusterError('BrokerNotFound', withAdvice(error, adviceFor(error, tls !== null)));
}

function withAdvice({ message }: Error, advice: string | null): string {
  return advice === null ? message : `${asSentence(message)} ${advice}`;
}

function adviceFor({ failure, cause }: ConnectionLost, hasTls: boolean): string | null {
  const code = codeOf(cause) ?? '';
  if (!hasTls)
    return failure === 'closed' || failure === 'foreign' ? 'If the broker expects TLS, set the tls option.' : null;
  if (/SELF_SIGNED|UNABLE_TO_(VERIFY|GET_ISSUER)/.test(code)) return "Pass the broker's CA certificate in tls.ca.";
  const isCutOff = failure === 'closed' || /ECONNRESET|ERR_SSL/.test(code);
  return isCutOff ? 'The broker may not use TLS, or may require a client certificate in tls.cert.' : null;
}

interface Member {
  readonly memberId: string;
  readonly topics: readonly string[];
  /** Partition ids. */
  readonly partitions: readonly string[];
}

/** Each group type has its own describe request. */
async function describeGroup(
  client: KafkaClient,
  groupId: string,
  network: Network,
  shareGroups: Set<string>,
): Promise<GroupFacts | null> {
  const classic = await describeClassicGroup(client, groupId);
  if (classic !== null) {
    const members = classic.members.map(({ memberId, memberMetadata, memberAssignment }) => {
      const assigned = readAssignment(bytesToText(memberAssignment), { ignoresUserData: true }) ?? {};
      const partitions = Object.entries(assigned).flatMap(([topic, all]) =>
        all.map((each) => partitionId(topic, each)),
      );
      return { memberId, topics: topicsInBytes(bytesToText(memberMetadata)) ?? [], partitions };
    });
    shareGroups.delete(groupId);
    return factsOf(classic.groupState, members);
  }
  const consumers = network.knowsConsumerGroups ? await describeConsumerGroup(client, groupId) : null;
  const group = consumers ?? (network.knowsShareGroups ? await describeShareGroup(client, groupId) : null);
  if (group === consumers) shareGroups.delete(groupId);
  else shareGroups.add(groupId);
  if (group === null) return network.knowsStreamsGroups ? describeStreams(client, groupId) : null;
  const members = group.members.map(({ memberId, subscribedTopicNames, assignment: { topicPartitions } }) => ({
    memberId,
    // The topics of a pattern are known only from the assignment.
    topics: [...subscribedTopicNames, ...topicPartitions.map(({ topicName }) => topicName)],
    partitions: topicPartitions.flatMap(({ topicName, partitions }) =>
      partitions.map((each) => partitionId(topicName, each)),
    ),
  }));
  return factsOf(group.groupState, members);
}

/** A task reads the partition with its number in each input of its subtopology. */
async function describeStreams(client: KafkaClient, groupId: string): Promise<GroupFacts | null> {
  const group = await describeStreamsGroup(client, groupId);
  if (group === null) return null;
  const inputs = new Map(group.topology?.subtopologies?.map((each) => [each.subtopologyId, inputsOf(each)]));
  const members = group.members.map(({ memberId, assignment: { activeTasks } }) => ({
    memberId,
    topics: [...inputs.values()].flat(),
    partitions: activeTasks.flatMap(({ subtopologyId, partitions }) =>
      (inputs.get(subtopologyId) ?? []).flatMap((topic) => partitions.map((each) => partitionId(topic, each))),
    ),
  }));
  return factsOf(group.groupState, members);
}

function factsOf(state: string, members: readonly Member[]): GroupFacts {
  return {
    isStable: state === 'Stable',
    members: members.map(({ memberId }) => memberId).sort(),
    topics: new Set(members.flatMap(({ topics }) => topics)),
    readers: new Map(members.flatMap(({ memberId, partitions }) => partitions.map((id) => [id, memberId] as const))),
  };
}

/**
 * A committed offset fixes where a consumer begins. Without one, this waits until it has probably found its position.
 */
function watchAssignments(groupId: string): PositionWatch {
  let seen = { readers: '', atMs: 0 };
  return async (client, group, partitions) => {
    const readers = JSON.stringify(partitions.map((id) => group.readers.get(id)));
    if (readers !== seen.readers) seen = { readers, atMs: performance.now() };
    const unassigned = partitions.find((id) => !group.readers.has(id));
    if (unassigned !== undefined) return `partition ${unassigned} is not assigned to a member`;
    if (performance.now() - seen.atMs >= POSITION_MS) return null;
    const offsets = await readOffsets(client, groupId);
    const committed = new Set(offsets.map(({ topic, partition }) => partitionId(topic, partition)));
    return partitions.every((id) => committed.has(id)) ? null : "the group's partitions have only just been assigned";
  };
}
