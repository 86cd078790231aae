/**
 * JoinGroup. A new member first receives its id, and then joins with it (KIP-394). So a client that disappears in
 * between, or repeats the request because it missed the response, leaves no unused member behind.
 */
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { joinGroup } from '../../kafka/protocol/schemas/groups.js';
import { bytesToText, textToBytes } from '../../metadata/groups/bytes-as-text.js';
import type { JoinedGroup } from '../../metadata/groups/queries.js';
import { MIN_SESSION_TIMEOUT_MS } from '../../metadata/limits.js';
import type { QueryValue } from '../../metadata/queries.js';
import { brokerSetting } from '../broker-settings.js';
import type { Broker } from '../broker.js';
import { refusesLikeKafka } from '../findings.js';
import { Operation } from '../security/access-rules.js';
import { isWrongCoordinator } from './shared/brokers.js';
import { callAsMember, callGroups, type Callback } from './shared/groups.js';
import { defineHandler, topLevelError, type Exchange } from './shared/handler.js';
import { isMadeHere, makeMemberId } from './shared/member-ids.js';

type Request = RequestOf<typeof joinGroup>;

/** How long a rebalance waits for members that do not specify a time. */
const DEFAULT_REBALANCE_MS = 60_000;
/** Older clients do not know that they must repeat the request with the new id. */
const KNOWS_MEMBER_ID_REQUIRED = 4;
const KNOWS_NO_PROTOCOL = 7;

export const joinGroupHandler = defineHandler({
  api: joinGroup,
  authorize: ({ groupId }, access) => access.group(Operation.Read, groupId),
  errorResponse: topLevelError,
  handle(exchange) {
    const { broker, header, request, respond } = exchange;
    const { groupId, groupInstanceId } = request;
    const isFirst = request.memberId === '';
    const memberId = isFirst ? makeMemberId(broker, header.clientId) : request.memberId;
    const refuse = (errorCode: ErrorNumber, id = request.memberId): void => {
      respond({ errorCode, protocolName: header.version >= KNOWS_NO_PROTOCOL ? null : '', memberId: id, members: [] });
    };
    const fault = faultOf(exchange);
    if (fault !== undefined) refuse(fault);
    else if (memberId === null) refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    else if (isFirst && groupInstanceId === null && header.version >= KNOWS_MEMBER_ID_REQUIRED) {
      refuse(ErrorCode.MEMBER_ID_REQUIRED, memberId);
    } else {
      // For a static member only the first join counts as new. If another client has replaced it, its id is refused.
      const isNew = isFirst || (groupInstanceId === null && isMadeHere(memberId));
      const goOn = (): void => {
        join(broker, { ...request, memberId }, isNew, (errorCode, joined) => {
          if (joined === null) refuse(errorCode);
          else respond({ errorCode, protocolType: request.protocolType, ...responseOf(joined) });
        });
      };
      if (isNew) gather(broker, groupId, goOn);
      else goOn();
    }
  },
});

/** Checks in Kafka's order. */
function faultOf(exchange: Exchange<typeof joinGroup>): ErrorNumber | undefined {
  const { groupId, protocolType, protocols } = exchange.request;
  if (groupId === '') return ErrorCode.INVALID_GROUP_ID;
  if (refusesSession(exchange)) return ErrorCode.INVALID_SESSION_TIMEOUT;
  if (isWrongCoordinator(exchange, 'group', groupId)) return ErrorCode.NOT_COORDINATOR;
  return protocolType === '' || protocols.length === 0 ? ErrorCode.INCONSISTENT_GROUP_PROTOCOL : undefined;
}

function refusesSession(exchange: Exchange<typeof joinGroup>): boolean {
  const { options } = exchange.broker;
  const { sessionTimeoutMs } = exchange.request;
  const least = brokerSetting(options, 'group.min.session.timeout.ms');
  if (sessionTimeoutMs > brokerSetting(options, 'group.max.session.timeout.ms')) return true;
  if (sessionTimeoutMs >= least) return false;
  if (sessionTimeoutMs < (options.config?.['group.min.session.timeout.ms'] ?? MIN_SESSION_TIMEOUT_MS)) return true;
  return refusesLikeKafka(exchange, 'short-session-timeout', () => {
    const joined = `joined a group with a session timeout of ${sessionTimeoutMs} ms`;
    return `${joined}; Kafka responds with INVALID_SESSION_TIMEOUT below ${least} ms (group.min.session.timeout.ms)`;
  });
}

function responseOf({
  memberId,
  generation,
  protocol,
  leader,
  members,
}: JoinedGroup): Omit<ResponseOf<typeof joinGroup>, 'errorCode'> {
  return {
    memberId,
    generationId: generation,
    protocolName: protocol,
    leader,
    members: members.map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.instanceId ?? null,
      metadata: textToBytes(member.metadata),
    })),
  };
}

function join(broker: Broker, request: Request, isNew: boolean, done: Callback<JoinedGroup>): void {
  const { groupId, memberId, groupInstanceId, sessionTimeoutMs, protocolType } = request;
  const rebalanceTimeoutMs = request.rebalanceTimeoutMs > 0 ? request.rebalanceTimeoutMs : DEFAULT_REBALANCE_MS;
  const call = {
    groupId,
    memberId,
    isNew,
    ...(groupInstanceId === null ? {} : { instanceId: groupInstanceId }),
    sessionTimeoutMs,
    rebalanceTimeoutMs,
    protocolType,
    protocols: request.protocols.map(({ name, metadata }) => ({ name, metadata: bytesToText(metadata) })),
  };
  const deadline = broker.shell.now() + rebalanceTimeoutMs + sessionTimeoutMs;
  const attempt = (): void => {
    const timeoutMs = Math.max(1, deadline - broker.shell.now());
    const write = (callback: Callback<JoinedGroup>): void =>
      callGroups(broker, 'join', [call, { timeoutMs }], callback);
    callAsMember(broker, request, write, (errorCode, joined) => {
      // Another member has joined in the meantime. This one joins again for its client, which is still waiting for the
      // result.
      if (errorCode === ErrorCode.REBALANCE_IN_PROGRESS && broker.shell.now() < deadline) attempt();
      else done(errorCode, joined);
    });
  };
  attempt();
}

/**
 * The first members of a group join together. Otherwise the very first would receive all partitions and have to return
 * them at once. They wait as long as further members arrive.
 */
function gather(broker: Broker, groupId: string, join: () => void): void {
  const { deadlines, gatheredJoins, options, shell } = broker;
  const known = gatheredJoins.get(groupId);
  if (known !== undefined) {
    known.push(join);
    return;
  }
  const joins = [join];
  const wait = (): void => {
    const before = joins.length;
    deadlines.add(shell.now() + options.initialRebalanceDelayMs, () => {
      if (joins.length > before) {
        wait();
        return;
      }
      gatheredJoins.delete(groupId);
      for (const each of joins) each();
    });
  };
  gatheredJoins.set(groupId, joins);
  // Not by its description, which has all its members: each new member of a large group asks.
  shell.callStore('query', [{ type: 'list_groups', groupId }], (result) => {
    const [group] = 'error' in result ? [] : (result.value.value as QueryValue['list_groups']);
    if (group === undefined || group.state === 'Empty') wait();
    else {
      gatheredJoins.delete(groupId);
      for (const each of joins) each();
    }
  });
}
