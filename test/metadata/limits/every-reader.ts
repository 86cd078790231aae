/** All code that stores or sends a state, and all code that reads it again: each must give the same state. */
import { isDeepStrictEqual } from 'node:util';
import * as assert from 'uvu/assert';
import { readKafkaTopics, writeKafkaTopics } from '../../../src/metadata/formats/kafka-topics.ts';
import { readKcatMetadata, writeKcatMetadata } from '../../../src/metadata/formats/kcat-metadata.ts';
import { readReassignment, writeReassignment } from '../../../src/metadata/formats/reassignment.ts';
import { must } from '../../../src/base/errors/assert.ts';
import type { MetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import { createMetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import { changedSettingsOf, topicConfigOf } from '../../../src/metadata/settings/kafka-settings.ts';
import type { ClusterMetadata, TopicInfo } from '../../../src/metadata/model.ts';
import { partitionId } from '../../../src/metadata/model.ts';
import { stepsToImage } from '../../../src/metadata/watching/image-steps.ts';
import { RecordPacker } from '../../../src/metadata/watching/packed-records.ts';
import { packSteps, readSteps } from '../../../src/metadata/watching/posted-image.ts';
import { ViewDraft } from '../../../src/metadata/watching/view-draft.ts';
import { ViewImage } from '../../../src/metadata/watching/view-image.ts';
import type { ReplicatedState } from '../../../src/consensus/state-machine/exactly-once.ts';
import { createReplicatedState } from '../../../src/consensus/state-machine/exactly-once.ts';
import { joinBytes } from '../../../src/consensus/state-machine/canonical-json.ts';
import { BOOTSTRAP } from '../../consensus/state-machine/replicated-tester.ts';

/** `state` is the replicated state around `machine`. */
export async function assertReadable(state: ReplicatedState, machine: MetadataMachine): Promise<void> {
  throughSnapshot(state, machine);
  const dump = machine.dump();
  assert.ok(isDeepStrictEqual(JSON.parse(JSON.stringify(dump)), dump), 'the dump as JSON');
  throughView(machine);
  throughKcat(dump);
  throughReassignment(dump);
  await throughStrimzi(Object.values(dump.topics));
}

function throughSnapshot(state: ReplicatedState, machine: MetadataMachine): void {
  const captured = state.capture();
  const bytes = joinBytes(captured.serialize());
  const restored = createReplicatedState(createMetadataMachine(), BOOTSTRAP);
  if (!restored.restore(bytes, captured.description)) {
    // Throws the exact error, unless it is in the sessions or the request ids.
    createMetadataMachine().restore(joinBytes(machine.capture().serialize()));
    assert.unreachable('the snapshot is not read');
  }
  assert.is(restored.digest(), state.digest(), 'the restored state');
  assert.equal(joinBytes(restored.capture().serialize()), bytes, 'its own snapshot');
}

function throughView(machine: MetadataMachine): void {
  const draft = new ViewDraft(ViewImage.empty, true);
  const slices = packSteps(new RecordPacker(), stepsToImage(machine.image()));
  for (let slice = slices.next(); ; slice = slices.next()) {
    for (const step of readSteps(structuredClone(slice.value))) draft.take(step);
    if (slice.done === true) break;
  }
  const view = draft.finish();
  const topics = view.listTopics();
  const seen = {
    brokers: Object.fromEntries(view.listBrokers().map((broker) => [broker.id, broker])),
    topics: Object.fromEntries(topics.map((topic) => [topic.name, topic])),
    partitions: Object.fromEntries(
      topics
        .flatMap(({ name }) => view.listPartitions(name))
        .map((each) => [partitionId(each.topic, each.partition), each]),
    ),
  };
  const { brokers, topics: all, partitions } = machine.dump();
  assert.ok(isDeepStrictEqual(seen, { brokers, topics: all, partitions }), 'the image of a view');
}

function throughKcat(dump: ClusterMetadata): void {
  const { brokers, topics } = readKcatMetadata(writeKcatMetadata(dump));
  for (const { id, addr } of brokers) assert.is(dump.brokers[id]?.addr, addr);
  for (const { name, numPartitions } of Object.values(dump.topics)) {
    const { partitions } = must(
      topics.find((topic) => topic.name === name),
      `topic ${name} as kcat prints it`,
    );
    assert.is(partitions.length, numPartitions);
    for (const { partition, replicas } of partitions) {
      assert.equal(replicas, dump.partitions[`${name}:${partition}`]?.replicas ?? []);
    }
  }
}

function throughReassignment({ partitions }: ClusterMetadata): void {
  const read = readReassignment(writeReassignment(Object.values(partitions)));
  assert.is(read.length, Object.keys(partitions).length);
  for (const { topic, partition, replicas } of read) {
    assert.equal(replicas, partitions[`${topic}:${partition}`]?.replicas);
  }
}

async function throughStrimzi(topics: readonly TopicInfo[]): Promise<void> {
  if (topics.length === 0) return;
  const read = new Map((await readKafkaTopics(writeKafkaTopics(topics))).map((topic) => [topic.name, topic]));
  for (const { name, numPartitions, replicationFactor, config } of topics) {
    const topic = must(read.get(name), `topic ${name} as a resource`);
    assert.equal([topic.partitions, topic.replicationFactor], [numPartitions, replicationFactor]);
    assert.equal(topic.config, topicConfigOf(Object.entries(changedSettingsOf(config))), `settings of ${name}`);
  }
}
