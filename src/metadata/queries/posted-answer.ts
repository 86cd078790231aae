/**
 * Answers on their way from a metadata-store's thread to the host. Most operations return a partition. It is sent as
 * one flat list of its members, since cloning an object takes several times as long on both sides.
 */
import type { OperationAnswer } from '../answer.js';
import type { PartitionInfo } from '../model.js';

/** The first members are followed by the ids of the replicas, of those in sync, and of those offline. */
type PostedMembers = [
  topic: string,
  partition: number,
  leader: number,
  leaderEpoch: number,
  partitionEpoch: number,
  createdAt: number,
  modifiedAt: number,
  replicas: number,
  isr: number,
];
const MEMBERS = 9;

/** An ordinary answer is never a list. */
export function postAnswer(answer: OperationAnswer): unknown {
  if ('error' in answer || !isSettled(answer.value)) return answer;
  const { topic, partition, leader, replicas, isr, offlineReplicas } = answer.value;
  const { leaderEpoch, partitionEpoch, createdAt, modifiedAt } = answer.value;
  const members: PostedMembers = [
    topic,
    partition,
    leader,
    leaderEpoch,
    partitionEpoch,
    createdAt,
    modifiedAt,
    replicas.length,
    isr.length,
  ];
  return (members as unknown[]).concat(replicas, isr, offlineReplicas);
}

/** Decodes what `postAnswer` returned. */
export function receiveAnswer(posted: unknown): OperationAnswer {
  if (!Array.isArray(posted)) return posted as OperationAnswer;
  const members = posted as PostedMembers;
  const [topic, partition, leader, leaderEpoch, partitionEpoch, createdAt, modifiedAt, replicas, isr] = members;
  const value: PartitionInfo = {
    topic,
    partition,
    leader,
    replicas: posted.slice(MEMBERS, MEMBERS + replicas) as number[],
    isr: posted.slice(MEMBERS + replicas, MEMBERS + replicas + isr) as number[],
    offlineReplicas: posted.slice(MEMBERS + replicas + isr) as number[],
    leaderEpoch,
    partitionEpoch,
    createdAt,
    modifiedAt,
  };
  return { value };
}

/** Whether the value is a partition that is not being reassigned. Those have additional members. */
function isSettled(value: unknown): value is PartitionInfo {
  return typeof value === 'object' && value !== null && 'leaderEpoch' in value && !('addingReplicas' in value);
}
