/** The likely causes of a failed test or of a wait that has run out, the most likely first. Pure. */
import { counted } from '../../text/words.js';
import type { WaitedFor } from '../helpers/helper-client.js';
import type { Seen } from './seen.js';
import { findSimilar, listed, nameOf, refusalText, sumOf } from './words.js';

/** A client that works meets these too, and goes on by itself. */
const PASSING =
  /^(UNKNOWN_TOPIC_|UNKNOWN_MEMBER|NOT_LEADER|LEADER_NOT|FENCED_LEADER|NOT_COORDINATOR|COORDINATOR_|STALE_)/;

export function findCauses(seen: Seen, awaited: WaitedFor | null): string[] {
  const own = awaited === null ? [] : causesOfWait(seen, awaited);
  const causes = [
    ...own,
    ...findRefusals(seen),
    ...seen.faults.map((fault) => `a fault is in force: ${fault}`),
    ...findHiddenWrites(seen),
    ...findLateStarts(seen),
    ...findMisspeltReads(seen),
    ...findMissingTopics(seen),
    ...findNoClients(seen),
    ...seen.busy,
    ...findSharedGroups(seen),
    ...findSilentClients(seen),
  ];
  return [...new Set(causes)];
}

function causesOfWait(seen: Seen, awaited: WaitedFor): string[] {
  if (awaited.kind === 'messages') return causesOfTopic(seen, awaited);
  const { groupId } = awaited;
  const group = seen.groups.find((each) => each.groupId === groupId);
  const others = seen.groups.map((each) => each.groupId);
  if (group === undefined) {
    const similar = findSimilar(groupId, others);
    if (similar !== undefined) return [`there is no group ${groupId}, but there is ${similar}`];
    return others.length === 0 ? [] : [`there is no group ${groupId}, but only ${listed(others)}`];
  }
  const isIdle = awaited.kind === 'commits' && group.members > 0 && seen.busy.length + seen.lateStarts.length === 0;
  return isIdle
    ? [`group ${groupId} has fetched everything, but has not committed it; the wait for idleness needs no commit`]
    : [];
}

function causesOfTopic(
  { written, topics, faults, openTransactions }: Seen,
  awaited: WaitedFor & { kind: 'messages' },
): string[] {
  const { topic, atLeast } = awaited;
  const count = sumOf(written, topic, 'messages');
  if (count >= atLeast && faults.length + openTransactions.length === 0)
    return [`topic ${topic} has ${counted(count, 'message')}, but the options of the wait select too few`];
  if (written.some((each) => each.topic === topic)) return [];
  const similar = findSimilar(topic, [...written.map((each) => each.topic), ...topics]);
  if (similar === undefined) return [];
  const there = sumOf(written, similar, 'messages');
  return [
    `the name may be misspelt: nothing was written to ${topic}, but ${there > 0 ? `${counted(there, 'message')} to` : 'there is a topic'} ${similar}`,
  ];
}

function findRefusals({ clients }: Seen): string[] {
  return clients.flatMap((client) =>
    client.errors.filter(({ error }) => !PASSING.test(error ?? '')).map((error) => refusalText(client, error)),
  );
}

function findHiddenWrites({ written, openTransactions }: Seen): string[] {
  return [...new Set(written.map(({ topic }) => topic))].flatMap((topic) => {
    const undecided = sumOf(written, topic, 'undecided');
    const aborted = sumOf(written, topic, 'aborted');
    const open = `the transaction of ${listed(openTransactions)} is not committed`;
    if (undecided > 0) return `${open}, so readers do not see its ${counted(undecided, 'message')} in topic ${topic}`;
    const isAll = aborted > 0 && sumOf(written, topic, 'messages') === 0;
    return isAll ? `all that was written to topic ${topic} belongs to aborted transactions` : [];
  });
}

function findLateStarts({ lateStarts, written }: Seen): string[] {
  return lateStarts.flatMap((start) => {
    const { topic, partition, offset } = start;
    const from = written.find((each) => each.topic === topic && each.partition === partition)?.from ?? Infinity;
    const advice = 'wait for the consumers before you send, or set auto.offset.reset=earliest';
    return from < offset
      ? `${nameOf(start)} began at the end of topic ${topic}, after messages were written: ${advice}`
      : [];
  });
}

/** Messages that nobody reads, beside a reader of a similar name. */
function findMisspeltReads({ written, clients, groups }: Seen): string[] {
  const readers = new Map([
    ...clients.flatMap((client) => client.reads.map((topic) => [topic, nameOf(client)] as const)),
    ...groups.flatMap(({ groupId, subscribed }) => subscribed.map((topic) => [topic, `group ${groupId}`] as const)),
  ]);
  const filled = new Set(written.map(({ topic }) => topic));
  const inVain = [...readers.keys()].filter((topic) => !filled.has(topic));
  return [...filled].flatMap((topic) => {
    const similar = readers.has(topic) ? undefined : findSimilar(topic, inVain);
    if (similar === undefined) return [];
    return `a name may be misspelt: messages were written to ${topic}, but ${readers.get(similar) ?? ''} reads ${similar}`;
  });
}

function findMissingTopics({ clients, topics }: Seen): string[] {
  return clients.flatMap((client) =>
    client.errors.flatMap(({ error, topic }) => {
      if (error !== 'UNKNOWN_TOPIC_OR_PARTITION' || topic === null || topics.includes(topic)) return [];
      const similar = findSimilar(topic, topics);
      return `${nameOf(client)} asks for topic ${topic}, which does not exist${similar ? `, unlike ${similar}` : ''}`;
    }),
  );
}

function findNoClients({ clients, bootstrapServers }: Seen): string[] {
  if (clients.length > 0 || bootstrapServers.length === 0) return [];
  return [
    `no Kafka client has connected; the code under test must run, and use the address ${bootstrapServers[0] ?? ''}`,
  ];
}

function findSharedGroups({ groups, clients }: Seen): string[] {
  return groups.flatMap(({ groupId, members }) => {
    const count = Math.max(members, clients.filter((client) => client.groups.includes(groupId)).length);
    return count > 1 ? `${count} consumers are in group ${groupId}, so each gets only some of its messages` : [];
  });
}

/** Nothing went wrong at the brokers, so they can only say where the messages have stopped. */
function findSilentClients({ clients, written }: Seen): string[] {
  if (clients.length === 0 || clients.some(({ writes }) => writes.length > 0)) return [];
  const reader = clients.find(({ reads }) => written.some(({ topic }) => reads.includes(topic)));
  const unsent = 'a producer may hold its messages until it is flushed';
  if (reader === undefined)
    return [`${listed(clients.map(nameOf))} connected, but no client has written anything: ${unsent}`];
  return [
    `${nameOf(reader)} has fetched its messages, but no client has written anything: a handler may have failed, or ${unsent}`,
  ];
}
