/**
 * JoinGroup. A new member first receives its id, and then joins with it (KIP-394). So a client that disappears in
 * between, or repeats the request because it missed the response, leaves no unused member behind.
 */
import type { ResponseOf } from '../../protocol/api.ts';
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import { joinGroup } from '../../protocol/schemas/groups.ts';
import { bytesToText, textToBytes } from '../../../metadata/groups/bytes-as-text.ts';
import { topicsInBytes } from '../../../metadata/groups/consumer-data.ts';
import type { JoinGroup } from '../../../metadata/groups/operations.ts';
import type { GroupListing, JoinedGroup } from '../../../metadata/groups/queries.ts';
import { MAX_REBALANCE_TIMEOUT_MS, MIN_SESSION_TIMEOUT_MS } from '../../../metadata/limits.ts';
import { brokerSetting } from '../settings/catalog.ts';
import type { Broker } from '../broker.ts';
import { refusesLikeKafka } from '../findings/findings.ts';
import { Operation } from '../security/access-rules.ts';
import { noteJoin } from './shared/advice.ts';
import { callAsMember, callWithClaims, groupErrorOf, instanceOf, refuseGroup, type Callback } from './shared/groups.ts';
import { defineHandler, type Exchange } from './shared/handler.ts';
import { isMadeHere, makeMemberId, senderOf } from './shared/member-ids.ts';
import { noteReason } from './shared/reasons.ts';

/** How long a rebalance waits for members that do not specify a time. */
const DEFAULT_REBALANCE_MS = 60_000;
/** Older clients do not know that they must repeat the request with the new id. */
const KNOWS_MEMBER_ID_REQUIRED = 4;
const KNOWS_NO_PROTOCOL = 7;
const KNOWS_REASON = 8;
const KNOWS_SKIPPING = 9;

export const joinGroupHandler = defineHandler({
  api: joinGroup,
  authorize: ({ groupId }, access) => access.group(Operation.Read, groupId),
  errorResponse: (_, errorCode, version = 0) => ({ errorCode, protocolName: noProtocol(version) }),
  handle(exchange) {
    const { broker, header, request, respond } = exchange;
    const isFirst = request.memberId === '';
    const memberId = isFirst ? makeMemberId(broker, header.clientId) : request.memberId;
    const problem = problemOf(exchange);
    if (problem !== undefined || memberId === null) {
      const named = problem === ErrorCode.NOT_COORDINATOR ? '' : request.memberId;
      refuse(exchange, problem ?? ErrorCode.COORDINATOR_NOT_AVAILABLE, named);
      return;
    }
    const call = callOf(exchange, memberId);
    if (endsWithoutJoining(exchange, call)) return;
    if (header.version >= KNOWS_REASON) noteReason(broker, 'join', { ...request, memberId });
    const goOn = (): void => {
      join(exchange, call, (errorCode, joined) => {
        if (joined !== null && request.protocolType === 'consumer') noteJoin(exchange, request.groupId, joined);
        if (joined !== null)
          respond({ errorCode, protocolType: request.protocolType, ...responseOf(joined, header.version) });
        else if (errorCode === ErrorCode.REBALANCE_IN_PROGRESS) refuse(exchange, errorCode, memberId);
        else fail(exchange, errorCode);
      });
    };
    const mayBeNew = isFirst || (request.groupInstanceId === null && isMadeHere(memberId));
    if (mayBeNew) joinWithFirst(exchange, call, goOn);
    else goOn();
  },
});

/** Handles a request without protocols, and one that only asks for a member id. False: it is neither. */
function endsWithoutJoining(exchange: Exchange<typeof joinGroup>, call: JoinGroup): boolean {
  const { broker, header, request } = exchange;
  const { groupId, memberId, groupInstanceId, protocolType, protocols } = request;
  const hasProtocol = protocolType !== '' && protocols.length > 0;
  const needsId = memberId === '' && groupInstanceId === null && header.version >= KNOWS_MEMBER_ID_REQUIRED;
  if (hasProtocol && !needsId) return false;
  const data = hasProtocol ? call : { groupId, memberId };
  broker.shell.callStore('propose', [{ type: 'reserve_member', data }], (result) => {
    if ('error' in result) fail(exchange, groupErrorOf(result.error, 'join'));
    else if (hasProtocol) refuse(exchange, ErrorCode.MEMBER_ID_REQUIRED, call.memberId);
    else fail(exchange, ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  });
  return true;
}

function refuse({ header, respond }: Exchange<typeof joinGroup>, errorCode: ErrorNumber, memberId: string): void {
  respond({ errorCode, protocolName: noProtocol(header.version), memberId, members: [] });
}

/** Responds with an error. As in Kafka, the member id is not echoed if the group has another type. */
function fail(exchange: Exchange<typeof joinGroup>, errorCode: ErrorNumber): void {
  const { groupId, memberId } = exchange.request;
  if (memberId === '' || errorCode === ErrorCode.COORDINATOR_NOT_AVAILABLE) refuse(exchange, errorCode, memberId);
  else {
    findListing(exchange.broker, groupId, (group) => {
      const isOther = group?.type === 'share' || (group?.type !== undefined && group.state !== 'Empty');
      refuse(exchange, errorCode, isOther ? '' : memberId);
    });
  }
}

/**
 * Uses the group's listing instead of its description, which contains all members: this runs for each new member of a
 * large group.
 */
function findListing(broker: Broker, groupId: string, done: (group: GroupListing | undefined) => void): void {
  broker.shell.callStore('query', [{ type: 'list_groups', groupId }], (result) => {
    done('error' in result ? undefined : (result.value.value as GroupListing[])[0]);
  });
}

function noProtocol(version: number): string | null {
  return version >= KNOWS_NO_PROTOCOL ? null : '';
}

/** Checks in Kafka's order. */
function problemOf(exchange: Exchange<typeof joinGroup>): ErrorNumber | undefined {
  const { groupId } = exchange.request;
  if (groupId !== '' && refusesSession(exchange)) return ErrorCode.INVALID_SESSION_TIMEOUT;
  return refuseGroup(exchange, groupId);
}

function refusesSession(exchange: Exchange<typeof joinGroup>): boolean {
  const { options } = exchange.broker;
  const { sessionTimeoutMs } = exchange.request;
  const least = brokerSetting(options, 'group.min.session.timeout.ms');
  if (sessionTimeoutMs > brokerSetting(options, 'group.max.session.timeout.ms')) return true;
  if (sessionTimeoutMs < Math.max(options.config?.['group.min.session.timeout.ms'] ?? 0, MIN_SESSION_TIMEOUT_MS))
    return true;
  if (sessionTimeoutMs >= least) return false;
  return refusesLikeKafka(exchange, 'short-session-timeout', () => {
    const joined = `joined a group with a session timeout of ${sessionTimeoutMs} ms`;
    return `${joined}; Apache Kafka responds with INVALID_SESSION_TIMEOUT below ${least} ms (group.min.session.timeout.ms)`;
  });
}

function callOf(exchange: Exchange<typeof joinGroup>, memberId: string): JoinGroup {
  const { request, header } = exchange;
  const { groupId, sessionTimeoutMs, protocolType, protocols } = request;
  const unnamedMs = header.version === 0 ? sessionTimeoutMs : DEFAULT_REBALANCE_MS;
  return {
    groupId,
    memberId,
    isNew: request.memberId === '',
    ...instanceOf(request),
    claims: instanceOf(request),
    client: senderOf(exchange),
    sessionTimeoutMs,
    protocolType,
    rebalanceTimeoutMs: request.rebalanceTimeoutMs > 0 ? request.rebalanceTimeoutMs : unnamedMs,
    protocols: protocols.map(({ name, metadata }) => ({ name, metadata: bytesToText(metadata) })),
  };
}

/**
 * Builds the response. A static leader that has merely restarted must skip the assignment; older clients cannot be told
 * that, so they get a follower's response.
 */
function responseOf(joined: JoinedGroup, version: number): Omit<ResponseOf<typeof joinGroup>, 'errorCode'> {
  const { memberId, generation: generationId, protocol: protocolName, leader, formerLeader } = joined;
  const common = { memberId, generationId, protocolName };
  // '': the group has just returned from the consumer protocol.
  if (formerLeader === '' || (formerLeader !== undefined && version < KNOWS_SKIPPING))
    return { ...common, leader: formerLeader, members: [] };
  const members = joined.members.map((member) => ({
    memberId: member.memberId,
    groupInstanceId: member.instanceId ?? null,
    metadata: textToBytes(member.metadata),
  }));
  return { ...common, leader, members, skipAssignment: formerLeader !== undefined };
}

/**
 * The response for a member whose join has downgraded the group to the classic protocol. The group is rebalancing,
 * which the member learns from its SyncGroup.
 */
function withoutGeneration({ memberId, protocols }: JoinGroup): JoinedGroup {
  return { memberId, generation: 0, protocol: protocols[0]?.name ?? '', leader: '', members: [] };
}

function join(exchange: Exchange<typeof joinGroup>, call: JoinGroup, done: Callback<JoinedGroup>): void {
  const { broker, request } = exchange;
  const deadline = broker.shell.now() + call.rebalanceTimeoutMs + call.sessionTimeoutMs;
  const attempt = (isNew: boolean): void => {
    const timeoutMs = Math.min(Math.max(1, deadline - broker.shell.now()), MAX_REBALANCE_TIMEOUT_MS);
    const write = (callback: Callback<JoinedGroup>): void =>
      callWithClaims(exchange, 'join', [{ ...call, isNew }, { timeoutMs }], callback);
    callAsMember(broker, { ...request, memberId: call.memberId }, write, (errorCode, joined, error) => {
      // Another member has joined in the meantime, so the broker rejoins on behalf of the client, which is still
      // waiting. Under the consumer protocol, the client itself must report the partitions that it still owns.
      const isOvertaken = errorCode === ErrorCode.REBALANCE_IN_PROGRESS && error?.details?.['type'] !== 'consumer';
      if (isOvertaken && error?.details?.['formerLeader'] === '') done(ErrorCode.NONE, withoutGeneration(call));
      else if (isOvertaken && broker.shell.now() < deadline) attempt(false);
      else done(errorCode, joined);
    });
  };
  attempt(call.isNew === true);
}

function joinWithFirst(exchange: Exchange<typeof joinGroup>, call: JoinGroup, goOn: () => void): void {
  const { broker, connection } = exchange;
  const { groupId, rebalanceTimeoutMs, sessionTimeoutMs } = call;
  const waitMs = Math.min(broker.options.missingTopicWaitMs ?? 0, rebalanceTimeoutMs, sessionTimeoutMs / 2);
  // Do not wait for topics for a member from before a reset: the reset waits for that member, and nobody creates its
  // topics meanwhile.
  const missing = waitMs === 0 || connection?.isOfEarlierTest === true ? [] : missingTopicsOf(broker, call);
  broker.firstJoins.add(groupId, { missing, join: goOn }, waitMs, (done) =>
    findListing(broker, groupId, (group) => done(group === undefined || group.state === 'Empty')),
  );
}

function missingTopicsOf({ image }: Broker, { groupId, protocolType, protocols: [protocol] }: JoinGroup): string[] {
  if (protocolType !== 'consumer' || protocol === undefined) return [];
  // Kafka Streams creates its internal topics only once its group has begun.
  const isInternal = (topic: string): boolean => protocol.name === 'stream' && topic.startsWith(`${groupId}-`);
  const topics = topicsInBytes(protocol.metadata) ?? [];
  return topics.filter((topic) => image.findTopic(topic) === undefined && !isInternal(topic));
}
