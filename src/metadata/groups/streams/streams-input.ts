/** Reads heartbeats of streams groups, and what snapshots keep of them. */
import { compareCodeUnits } from '../../code-units.ts';
import type { InputReader } from '../../input-reader.ts';
import { MAX_GENERATION, MAX_SUBTOPOLOGIES } from '../../limits.ts';
import { readConsumerHeartbeat, readWhere, type ParsedHeartbeat } from '../consumer/consumer-input.ts';
import { readMemberId, readName } from '../group-input.ts';
import type { Endpoint, InternalTopic, KeyValue, StreamsMember, StreamsState, Subtopology } from './model.ts';
import type { TaskIds, TaskOffset, Tasks, Topology } from './model.ts';

const ANY_LENGTH = Number.MAX_SAFE_INTEGER;
const INT32 = { from: -(2 ** 31), to: 2 ** 31 - 1 };

export const NEW_STREAMS_MEMBER: StreamsMember = {
  topologyEpoch: -1,
  processId: '',
  clientTags: [],
  taskOffsets: [],
  taskEndOffsets: [],
};

export interface StreamsBeat extends ParsedHeartbeat {
  readonly topology: Topology | null;
  readonly tasks: Tasks | null;
  /** Absent fields are unchanged. */
  readonly member: Partial<StreamsMember>;
  readonly endpointEpoch: number;
  readonly shutsDown: boolean;
  readonly standbyReplicas?: number;
  readonly firstDelayMs: number;
  readonly requiredTags: readonly string[];
}

export function readStreamsHeartbeat(input: InputReader, maxSessionMs?: number): StreamsBeat {
  const common = readConsumerHeartbeat(input, maxSessionMs);
  const topology = common.memberEpoch === 0 ? readTopology(input.nested('topology')) : null;
  return {
    ...common,
    changes: {
      ...readWhere(input, 'clientId', (name) => readName(input, name)),
      ...readWhere(input, 'rackId', (name) => readName(input, name)),
    },
    topology,
    tasks: input.has('tasks') ? readTasks(input.nested('tasks')) : null,
    member: { ...readMemberChanges(input), ...(topology === null ? {} : { topologyEpoch: topology.epoch }) },
    endpointEpoch: input.has('endpointEpoch') ? readInt32(input, 'endpointEpoch') : 0,
    shutsDown: input.flag('shutsDown'),
    ...readWhere(input, 'standbyReplicas', (name) => input.integer(name, 0, INT32.to)),
    firstDelayMs: input.has('firstDelayMs') ? input.integer('firstDelayMs', 0, INT32.to) : 0,
    requiredTags: input.has('requiredTags') ? readNames(input, 'requiredTags') : [],
  };
}

export function readStreamsState(input: InputReader): StreamsState {
  return {
    topology: readTopology(input.nested('topology')),
    isReady: input.flag('isReady'),
    changelogPartitions: input.integer('changelogPartitions', 0, Number.MAX_SAFE_INTEGER),
    standbyReplicas: input.integer('standbyReplicas', 0, INT32.to),
    endpointEpoch: input.integer('endpointEpoch', 0, MAX_GENERATION),
    ...readWhere(input, 'delayedUntil', (name) => input.integer(name, 0, Number.MAX_SAFE_INTEGER)),
    ...readWhere(input, 'shutdownBy', (name) => readMemberId(input, name)),
  };
}

export function readStreamsMember(input: InputReader): StreamsMember {
  const topologyEpoch = readInt32(input, 'topologyEpoch');
  return { ...NEW_STREAMS_MEMBER, ...readMemberChanges(input), topologyEpoch };
}

function readMemberChanges(input: InputReader): Partial<StreamsMember> {
  return {
    ...readWhere(input, 'processId', (name) => readName(input, name)),
    ...readWhere(input, 'userEndpoint', (name) => readEndpoint(input.nested(name))),
    ...readWhere(input, 'clientTags', (name) => readEach(input, name, readKeyValue)),
    ...readWhere(input, 'taskOffsets', (name) => readEach(input, name, readTaskOffset)),
    ...readWhere(input, 'taskEndOffsets', (name) => readEach(input, name, readTaskOffset)),
    ...(input.flag('takesAll') ? { takesAll: true } : {}),
  };
}

function readTopology(input: InputReader): Topology {
  const subtopologies = input.readers('subtopologies', MAX_SUBTOPOLOGIES).map(readSubtopology);
  if (new Set(subtopologies.map(({ subtopologyId }) => subtopologyId)).size < subtopologies.length)
    input.reportProblem('Two subtopologies have the same id.');
  subtopologies.sort((a, b) => compareCodeUnits(a.subtopologyId, b.subtopologyId));
  return { epoch: readInt32(input, 'epoch'), subtopologies: subtopologies };
}

function readSubtopology(input: InputReader): Subtopology {
  return {
    subtopologyId: readName(input, 'subtopologyId'),
    sourceTopics: readNames(input, 'sourceTopics'),
    repartitionSinkTopics: readNames(input, 'repartitionSinkTopics'),
    repartitionSourceTopics: readEach(input, 'repartitionSourceTopics', readInternalTopic),
    stateChangelogTopics: readEach(input, 'stateChangelogTopics', readInternalTopic),
    copartitioned: readEach(input, 'copartitioned', (each) => ({ topics: readNames(each, 'topics') })),
  };
}

function readInternalTopic(input: InputReader): InternalTopic {
  return {
    name: readName(input, 'name'),
    partitions: readInt32(input, 'partitions'),
    replicationFactor: input.integer('replicationFactor', -(2 ** 15), 2 ** 15 - 1),
    topicConfigs: readEach(input, 'topicConfigs', readKeyValue),
  };
}

function readTasks(input: InputReader): Tasks {
  const read = (each: InputReader): TaskIds => ({
    subtopologyId: readName(each, 'subtopologyId'),
    partitions: each.integers('partitions', INT32, ANY_LENGTH),
  });
  return {
    activeTasks: readEach(input, 'activeTasks', read),
    standbyTasks: readEach(input, 'standbyTasks', read),
    warmupTasks: readEach(input, 'warmupTasks', read),
  };
}

function readTaskOffset(input: InputReader): TaskOffset {
  return {
    subtopologyId: readName(input, 'subtopologyId'),
    partition: readInt32(input, 'partition'),
    offset: input.integer('offset', Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER),
  };
}

function readEndpoint(input: InputReader): Endpoint {
  return { host: readName(input, 'host'), port: input.integer('port', 0, 65_535) };
}

function readKeyValue(input: InputReader): KeyValue {
  return { key: readName(input, 'key'), value: readName(input, 'value') };
}

function readInt32(input: InputReader, name: string): number {
  return input.integer(name, INT32.from, INT32.to);
}

function readNames(input: InputReader, member: string): readonly string[] {
  const names = input.list(member, ANY_LENGTH);
  for (const name of names) if (typeof name !== 'string') input.report(member, 'an array of names', name);
  return [...names] as string[];
}

function readEach<Item>(input: InputReader, name: string, read: (each: InputReader) => Item): readonly Item[] {
  return input.readers(name, ANY_LENGTH).map(read);
}
