/** Starts a second instance of the service beside the first. One that cannot run twice makes the fault void. */
import type { CaughtRequest } from '../../broker/host-messages.js';
import type { Scene } from '../fault.js';
import { textIn } from '../traffic.js';
import { seconds } from '../words.js';
import { expectMember } from './at-work.js';

/** A second instance may take this long to ask to join, and twice what the first one took. */
const JOINING_MS = 5_000;
const CANNOT = 'the service cannot run twice';

export interface Arrival {
  /** The requests that may come before its first one to the group, and that `admit` must see too. */
  readonly api?: readonly string[];
  /** Is called while such a request, or its first one to the group, waits. Resolves with why it must not come in. */
  admit(request: CaughtRequest): Promise<string | null>;
}

/** Resolves with the time just before it had joined the group, or with null if the fault is void. */
export async function joinSecond(scene: Scene, group: string, arrival: Arrival): Promise<number | null> {
  const { service } = scene.supervisor;
  scene.unmet = 'the test ended before a second instance had joined the group';
  const joined = await expectMember(scene, group);
  const state = { hasAsked: false, isOver: false };
  const refused = scene.intercept({
    ...{ api: ['JoinGroup', 'ConsumerGroupHeartbeat', ...(arrival.api ?? [])], disconnect: true, count: Infinity },
    async when(request) {
      if (state.isOver || !isFirstOfClient(request)) return false;
      state.hasAsked ||= textIn(request, 'groupId') === group;
      return (refusal ??= await arrival.admit(request)) !== null;
    },
  });
  let refusal: string | null = null;
  const second = Object.assign(service.start(2), { state: 'spare' });
  const limitMs = JOINING_MS + 2 * (service.connectMs ?? 0);
  const joining = joined();
  const outcome = await Promise.race([
    joining,
    refused.then(() => refusal ?? ''),
    second.process.ended.then((how) => `a second instance ${how} (${second.process.lastError() || 'no output'})`),
    scene
      .sleep(limitMs)
      .then<number | string>(() =>
        state.hasAsked ? joining : `a second instance did not join group ${group} within ${seconds(limitMs)}`,
      ),
  ]);
  if (typeof outcome === 'string') {
    scene.unmet = `${CANNOT}, since ${outcome}`;
    second.process.signal('SIGKILL');
    await second.process.ended;
    await scene.supervisor.evict(second);
  } else [scene.unmet, second.state] = [null, 'needed'];
  state.isOver = true;
  return typeof outcome === 'string' ? null : outcome;
}

/** A member or producer that is there already names its id or epoch. */
function isFirstOfClient({ api, request }: CaughtRequest): boolean {
  if (api === 'JoinGroup') return request['memberId'] === '';
  return api === 'ConsumerGroupHeartbeat' ? request['memberEpoch'] === 0 : Number(request['producerId'] ?? -1) < 0;
}
