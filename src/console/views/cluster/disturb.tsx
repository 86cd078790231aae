/** The dialog that starts a fault of requests. Unchanged, it refuses every write until the fault is ended. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { post } from '../../api.ts';
import { Dialog } from '../../components/dialog.tsx';
import { NumberField, SelectField, TextField } from '../../components/fields.tsx';
import { faultOf, FIRST_FORM, type FaultForm } from '../../state/fault-form.ts';

const EFFECTS = [
  ['error', 'Answer with an error'],
  ['delay', 'Only delay'],
  ['disconnect', 'Close the connection'],
  ['endFetchAt', 'End fetches at an offset'],
] as const;
const MOMENTS = [
  ['', 'As in Kafka'],
  ['false', 'Before the request takes effect'],
  ['true', 'After it has taken effect'],
] as const;
/** Suggestions for the fields, which also accept every other Kafka name. */
const APIS = 'Produce Fetch Metadata ListOffsets OffsetCommit OffsetFetch JoinGroup Heartbeat EndTxn'.split(' ');
const ERRORS = `NOT_ENOUGH_REPLICAS NOT_LEADER_OR_FOLLOWER REQUEST_TIMED_OUT MESSAGE_TOO_LARGE OFFSET_OUT_OF_RANGE
  TOPIC_AUTHORIZATION_FAILED NOT_COORDINATOR REBALANCE_IN_PROGRESS UNKNOWN_SERVER_ERROR`.split(/\s+/);

interface DisturbProps {
  readonly brokerIds: readonly number[];
  readonly onClose: () => void;
}

export function Disturb({ brokerIds, onClose }: DisturbProps): JSX.Element {
  const [form, setForm] = useState<FaultForm>(FIRST_FORM);
  const of = (name: keyof FaultForm): { value: string; onValue: (value: string) => void } => ({
    value: form[name],
    onValue: (value) => setForm((former) => ({ ...former, [name]: value })),
  });
  const { effect } = form;
  const endsFetches = effect === 'endFetchAt';
  const brokers = [['', 'any'] as const, ...brokerIds.map((id) => [String(id), String(id)] as const)];
  const start = (): Promise<void> => post('/v1/disturbances', faultOf(form));
  return (
    <Dialog title="Disturb requests" verb="Start" onSubmit={start} onClose={onClose}>
      <fieldset class="pairs">
        <legend>What happens</legend>
        <SelectField name="Effect" choices={EFFECTS} {...of('effect')} />
        {effect === 'error' && <TextField name="Error" offers={ERRORS} isRequired {...of('error')} />}
        {endsFetches && <NumberField name="End before offset" least={0} {...of('endFetchAt')} />}
        <NumberField
          name="Delay, ms"
          least={1}
          most={600_000}
          {...(effect !== 'delay' && { ifEmpty: 'none' })}
          {...of('delayMs')}
        />
        {!endsFetches && <SelectField name="When" choices={MOMENTS} {...of('afterEffect')} />}
      </fieldset>
      <fieldset class="pairs">
        <legend>To which requests</legend>
        {!endsFetches && <TextField name="APIs" example="any" offers={APIS} {...of('api')} />}
        <SelectField name="Broker" choices={brokers} {...of('broker')} />
        <TextField name="Client id" example="any" {...of('clientId')} />
        <TextField name="Topic" example="any" {...of('topic')} />
        <NumberField name="Partition" least={0} ifEmpty="any" {...of('partition')} />
        <NumberField name="From offset" least={0} ifEmpty="any" {...of('offset')} />
        <TextField name="Group" example="any" {...of('group')} />
        <TextField name="Transactional id" example="any" {...of('transactionalId')} />
      </fieldset>
      <fieldset class="pairs">
        <legend>For how long</legend>
        <NumberField name="Number of requests" least={1} ifEmpty="all" {...of('count')} />
        <NumberField name="Time from the first hit, ms" least={1} ifEmpty="until it is ended" {...of('durationMs')} />
      </fieldset>
    </Dialog>
  );
}
