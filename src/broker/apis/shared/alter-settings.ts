/** Changes settings of brokers, clients, groups or users. `done` is called once every running broker knows them. */
import { ErrorCode } from '../../../kafka/protocol/error-codes.js';
import type { AlterSettings } from '../../../metadata/settings/resource-settings.js';
import type { Broker } from '../../broker.js';
import type { Range } from '../../settings/catalog.js';
import { groupRanges, refuseGroupTimes } from './group-configs.js';
import { outcomeOf, SUCCESS, type Outcome } from './outcome.js';

const MAX_WAIT_MS = 5_000;
const DIGITS = /^\s*\+?\d{1,19}\s*$/;

export function changeGroupSettings(
  broker: Broker,
  data: AlterSettings,
  validateOnly: boolean,
  done: (outcome: Outcome) => void,
): void {
  const errorMessage = refusalOf(broker, data) ?? refuseGroupTimes(broker, data);
  if (errorMessage !== null) done({ errorCode: ErrorCode.INVALID_CONFIG, errorMessage });
  else if (validateOnly) done(SUCCESS);
  else storeSettings(broker, data, done);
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

function refusalOf(broker: Broker, { kind, changes }: AlterSettings): string | null {
  const changing = new Map<string, Range>(Object.entries(groupRanges(broker)));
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
