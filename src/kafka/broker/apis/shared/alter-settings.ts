/** Changes settings of brokers, clients, groups or users. `done` is called once every running broker knows them. */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { AlterSettings } from '../../../../metadata/settings/resource-settings.ts';
import type { Broker } from '../../broker.ts';
import { refuseGroupChanges } from './group-configs.ts';
import type { RequestContext } from './handler.ts';
import { outcomeOf, SUCCESS, type Outcome } from './outcome.ts';

const MAX_WAIT_MS = 5_000;

export function changeGroupSettings(
  context: RequestContext,
  data: AlterSettings,
  validateOnly: boolean,
  done: (outcome: Outcome) => void,
): void {
  const errorMessage = refuseGroupChanges(context, data);
  if (errorMessage !== null) done({ errorCode: ErrorCode.INVALID_CONFIG, errorMessage });
  else if (validateOnly) done(SUCCESS);
  else storeSettings(context.broker, data, done);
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
