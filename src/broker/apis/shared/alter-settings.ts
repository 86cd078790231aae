/** Changes settings of brokers, clients, groups or users. `done` is called once every running broker knows them. */
import { ErrorCode } from '../../../kafka/protocol/error-codes.js';
import type { AlterSettings } from '../../../metadata/settings/resource-settings.js';
import type { Broker } from '../../broker.js';
import { rangeOf, settingsWith, type Range } from '../../settings/catalog.js';
import { groupRanges, refuseGroupTimes } from './group-configs.js';
import { outcomeOf, type Outcome } from './outcome.js';

const MAX_WAIT_MS = 5_000;
const DIGITS = /^\s*\+?\d{1,19}\s*$/;

type ChangingSettings = AlterSettings & { readonly kind: 'broker' | 'group' };

/** Refuses settings that cannot change while the cluster runs. */
export function changeSettings(
  broker: Broker,
  data: ChangingSettings,
  { validateOnly }: { readonly validateOnly: boolean },
  done: (outcome: Outcome) => void,
): void {
  const errorMessage = refusalOf(broker, data) ?? (data.kind === 'group' ? refuseGroupTimes(broker, data) : null);
  if (errorMessage !== null || validateOnly) {
    const refusal = data.kind === 'group' ? ErrorCode.INVALID_CONFIG : ErrorCode.INVALID_REQUEST;
    done({ errorCode: errorMessage === null ? ErrorCode.NONE : refusal, errorMessage });
    return;
  }
  storeSettings(broker, data, done);
}

export function storeSettings(broker: Broker, data: AlterSettings, done: (outcome: Outcome) => void): void {
  broker.shell.callStore('propose', [{ type: 'alter_settings', data }], (reply) => {
    if ('error' in reply) {
      done(outcomeOf(reply));
      return;
    }
    const { index } = reply.value;
    const finish = (): void => done({ errorCode: ErrorCode.NONE });
    broker.whenAllKnow(broker.reaching(index), finish, MAX_WAIT_MS);
  });
}

/** After a reassignment, Kafka's tools remove settings even if none were set, so a removal is always allowed. */
function refusalOf(broker: Broker, { kind, changes }: ChangingSettings): string | null {
  const changing = new Map<string, Range>(
    kind === 'group'
      ? Object.entries(groupRanges(broker))
      : settingsWith('dynamic').map(({ name }) => [name, rangeOf(name)]),
  );
  for (const { setting, value } of changes) {
    if (value === null) continue;
    const range = changing.get(setting);
    if (range === undefined) {
      const possible = [...changing.keys()].join(' and ');
      return `${setting} cannot be changed while the cluster runs; for a ${kind}, this is possible for ${possible}`;
    }
    const isWithin = DIGITS.test(value) && Number(value) >= range[0] && Number(value) <= range[1];
    if (!isWithin) return `${setting} must be a whole number from ${range[0]} to ${range[1]}, not ${value}`;
  }
  return null;
}
