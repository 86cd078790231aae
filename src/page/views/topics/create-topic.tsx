/** The button and the dialog for a new topic. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useAbilities } from '../../abilities.js';
import { post } from '../../api.js';
import { Dialog, DialogButton } from '../../components/dialog.js';
import { Checkbox, NumberField, TextField } from '../../components/fields.js';
import { go } from '../../location.js';

const DEFAULT_REPLICAS = 3;

export function CreateTopic(): JSX.Element {
  return <DialogButton text="Create a topic" look="primary" dialog={(onClose) => <NewTopic onClose={onClose} />} />;
}

function NewTopic({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const { brokers } = useAbilities();
  const [name, setName] = useState('');
  const [partitions, setPartitions] = useState('3');
  const [replicas, setReplicas] = useState(String(Math.min(DEFAULT_REPLICAS, brokers || DEFAULT_REPLICAS)));
  const [isCompacted, setCompacted] = useState(false);
  const create = async (): Promise<void> => {
    const config = isCompacted ? { config: { extra: { 'cleanup.policy': 'compact' } } } : {};
    await post('/v1/topics', { name, partitions: Number(partitions), replicationFactor: Number(replicas), ...config });
    go({ view: 'topics', name });
  };
  return (
    <Dialog title="Create a topic" verb="Create" onSubmit={create} onClose={onClose}>
      <TextField name="Name" isRequired value={name} onValue={setName} />
      <div class="fields">
        <NumberField name="Partitions" least={1} value={partitions} onValue={setPartitions} />
        <NumberField name="Replicas" least={1} value={replicas} onValue={setReplicas} />
      </div>
      <Checkbox name="Compacted: keep the last message of each key" isChecked={isCompacted} onChange={setCompacted} />
    </Dialog>
  );
}
