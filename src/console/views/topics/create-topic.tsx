/** The button and the dialog for a new topic. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { TopicDefaults } from '../../../index.ts';
import { useAbilities } from '../../abilities.ts';
import { post, read } from '../../api.ts';
import { Dialog, DialogButton } from '../../components/dialog.tsx';
import { Checkbox, NumberField, TextField } from '../../components/fields.tsx';
import { usePolled } from '../../components/polling.ts';
import { prepareToGo } from '../../location.ts';
import { usePageState } from '../../store.ts';

/** The default unless the user has set another on the brokers. */
const DEFAULT_PARTITIONS = 3;
const DEFAULT_REPLICAS = 3;
const DEFAULTS_PATH = '/v1/topic-defaults';

export function CreateTopic(): JSX.Element {
  return <DialogButton text="Create a topic" look="primary" dialog={(onClose) => <NewTopic onClose={onClose} />} />;
}

interface Form {
  readonly partitions: string;
  readonly replicas: string;
  readonly isCompacted: boolean;
}

/** `defaults` null: they have not arrived yet. */
function usualForm(defaults: TopicDefaults | null, brokers: number): Form {
  return {
    partitions: String(defaults?.partitions ?? DEFAULT_PARTITIONS),
    replicas: String(defaults?.replicationFactor ?? Math.min(DEFAULT_REPLICAS, brokers || DEFAULT_REPLICAS)),
    isCompacted: defaults?.settings['cleanup.policy']?.includes('compact') === true,
  };
}

function NewTopic({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const registered = usePageState().dashboard?.metadata?.brokers ?? 0;
  const brokers = useAbilities().brokers || registered;
  const [name, setName] = useState('');
  const { value: defaults } = usePolled<TopicDefaults>(DEFAULTS_PATH, { isPaused: true });
  const [chosen, setChosen] = useState<Partial<Form>>({});
  const choose = (change: Partial<Form>): void => setChosen((before) => ({ ...before, ...change }));
  const { partitions, replicas, isCompacted } = { ...usualForm(defaults, brokers), ...chosen };
  const create = async (): Promise<void> => {
    const go = prepareToGo();
    const usual = usualForm(defaults ?? (await read<TopicDefaults>(DEFAULTS_PATH, {})), brokers);
    const form = { ...usual, ...chosen };
    const extra = { 'cleanup.policy': form.isCompacted ? 'compact' : 'delete' };
    const config = form.isCompacted === usual.isCompacted ? {} : { config: { extra } };
    await post('/v1/topics', {
      name,
      partitions: Number(form.partitions),
      replicationFactor: Number(form.replicas),
      ...config,
    });
    go({ view: 'topics', name });
  };
  return (
    <Dialog title="Create a topic" verb="Create" onSubmit={create} onClose={onClose}>
      <TextField name="Name" isRequired value={name} onValue={setName} />
      <div class="fields">
        <NumberField
          name="Partitions"
          least={1}
          value={partitions}
          onValue={(value) => choose({ partitions: value })}
        />
        <NumberField name="Replicas" least={1} value={replicas} onValue={(value) => choose({ replicas: value })} />
      </div>
      <Checkbox
        name="Compacted: keep the last message of each key"
        isChecked={isCompacted}
        onChange={(isChecked) => choose({ isCompacted: isChecked })}
      />
    </Dialog>
  );
}
