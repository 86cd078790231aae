/**
 * Starts a second instance of the service beside the first. If the service cannot run twice, the fault does not count.
 */
import type { CaughtRequest } from '../../kafka/broker/faults/fault-messages.ts';
import { Date } from '../../base/time/real-time.ts';
import type { FaultContext } from './fault.ts';
import type { Instance } from '../service/service.ts';
import { EPOCH_HEARTBEATS } from '../../kafka/protocol/member-apis.ts';
import { textIn } from '../recording.ts';
import { seconds } from '../words.ts';
import { expectMember } from './at-work.ts';

/** Time for a second instance to send its join request, in addition to twice the first instance's start time. */
const JOINING_MS = 5_000;
/** Matches the error of an instance whose port is taken. Some services open their port only after they have joined. */
const PORT_IN_USE = /already in use|EADDRINUSE|only one usage of each socket address/i;

export interface Arrival {
  /** APIs that the instance may call before its first group request, and that `admit` must see too. */
  readonly api?: readonly string[];
  /**
   * Called while such a request, or the first group request, is held. Resolves with a reason to refuse the instance, or
   * null.
   */
  admit(request: CaughtRequest): string | null | Promise<null>;
}

/**
 * Resolves with the time at which the second instance joined the group or crashed trying, or with null if it cannot
 * run.
 */
export async function joinSecond(context: FaultContext, group: string, arrival: Arrival): Promise<number | null> {
  const { service } = context.supervisor;
  context.unmet = 'the test ended before a second instance had asked to join the group';
  const joined = await expectMember(context, group);
  let stage = 'starting' as 'starting' | 'admitted' | 'void';
  const refuse = (reason: string): null => {
    if (stage !== 'void') {
      stage = 'void';
      context.unmet = `the service cannot run twice: ${reason}`;
    }
    second.state = 'dismissed';
    second.process.signal('SIGKILL');
    return null;
  };
  const refused = context.intercept({
    api: ['JoinGroup', ...EPOCH_HEARTBEATS, ...(arrival.api ?? [])],
    disconnect: true,
    async when(request) {
      if (stage !== 'starting' || !isFirstOfClient(request)) return false;
      const reason = await arrival.admit(request);
      if (reason !== null) refuse(reason);
      else if (textIn(request, 'groupId') === group && second.state === 'spare') {
        stage = 'admitted';
        context.unmet = null;
        second.state = 'needed';
      }
      return reason !== null;
    },
  });
  const second: Instance = Object.assign(service.start(2), { state: 'spare' });
  const ended = second.process.ended.then((how) => {
    const error = second.process.lastError() || 'no output';
    return stage === 'admitted' && !PORT_IN_USE.test(error)
      ? Date.now()
      : refuse(`a second instance ${how} (${error})`);
  });
  const limitMs = JOINING_MS + 2 * (service.connectMs ?? 0);
  const late = context
    .sleep(limitMs)
    .then(() => (stage === 'starting' ? refuse(`a second instance did not join within ${seconds(limitMs)}`) : ended));
  const joinedAt = await Promise.race([joined(), ended, late, refused.then(() => null)]);
  if (joinedAt === null) await context.supervisor.evict(second);
  return joinedAt;
}

/** Whether this is a new client's first request. An existing member or producer sends its id or epoch. */
function isFirstOfClient({ api, request }: CaughtRequest): boolean {
  if (api === 'JoinGroup') return request['memberId'] === '';
  return EPOCH_HEARTBEATS.includes(api) ? request['memberEpoch'] === 0 : Number(request['producerId'] ?? -1) < 0;
}
