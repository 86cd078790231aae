/**
 * What the test itself did, for a lane of its own: its beginning, its calls of the helpers, and the starts of its
 * service.
 */
import type { HelperCall } from '../../cluster/kafka/report/call-log.ts';
import { counted } from '../../base/text/words.ts';
import type { Recording } from '../recording.ts';
import { keysText, type Hide } from './events.ts';
import type { TraceEvent } from './model.ts';

/** Times are milliseconds since 1970. */
export type TestEvent = Pick<TraceEvent, 'at' | 'ms' | 'kind' | 'api' | 'text'>;

export function testEventsOf(
  run: Pick<Recording, 'calls' | 'tests' | 'serviceStarts' | 'endedAt'>,
  hide: Hide,
): TestEvent[] {
  const { calls = [], tests = [], serviceStarts = [], endedAt } = run;
  const moment = (at: number, api: string, text: string): TestEvent => ({ at, ms: 0, kind: 'test', api, text });
  return [
    ...tests.map(({ name, startedAt }) => moment(startedAt, 'Test begins', hide(name))),
    ...serviceStarts.map(({ at, number }, index) =>
      moment(at, index === 0 ? 'Service starts' : 'Service restarts', `instance ${number}`),
    ),
    ...calls.map((call): TestEvent => {
      const ms = Math.min(call.endedAt ?? endedAt, endedAt) - call.at;
      const hasFailed = call.error !== null || call.endedAt === null;
      return { at: call.at, ms, kind: hasFailed ? 'error' : 'test', api: `${call.name}()`, text: textOf(call, hide) };
    }),
  ].filter(({ at }) => at <= endedAt);
}

function textOf({ subject, count, sent = [], error, endedAt }: HelperCall, hide: Hide): string {
  const keys = keysText(
    sent.map(({ key }) => key),
    count ?? 0,
    hide,
  );
  const parts = [hide(subject), count === undefined ? '' : `${counted(count, 'message')}${keys}`];
  return [...parts, endedAt === null ? 'still waiting at the end' : hide(error ?? '')].filter(Boolean).join(' · ');
}
