/** The button and the dialog that add a broker to the metadata, without starting it. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { post } from '../../api.ts';
import { Dialog, DialogButton } from '../../components/dialog.tsx';
import { NumberField, TextField } from '../../components/fields.tsx';

export function RegisterBroker(): JSX.Element {
  return <DialogButton text="Register a broker" dialog={(onClose) => <NewBroker onClose={onClose} />} />;
}

function NewBroker({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const [id, setId] = useState('');
  const [addr, setAddr] = useState('');
  const [rack, setRack] = useState('');
  const register = (): Promise<void> => post('/v1/brokers', { id: Number(id), addr, ...(rack !== '' && { rack }) });
  return (
    <Dialog title="Register a broker" verb="Register" onSubmit={register} onClose={onClose}>
      <div class="fields">
        <NumberField name="Id" least={1} value={id} onValue={setId} />
        <TextField name="Address" example="broker-1:9092" isRequired value={addr} onValue={setAddr} />
      </div>
      <TextField name="Rack" example="optional" value={rack} onValue={setRack} />
      <p class="note">Topics can then have replicas on it. It does not run, so Kafka clients cannot connect to it.</p>
    </Dialog>
  );
}
