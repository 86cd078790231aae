/** Writes one message to a topic, encoded for the topic's subjects or for others, or as it is typed. */
import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { TracedMessage } from '../../../index.js';
import type { SubjectPage } from '../../../service/routes/schema-routes.js';
import { useAbilities } from '../../abilities.js';
import { pathOf, read } from '../../api.js';
import { useAction } from '../../components/action.js';
import { Checkbox, NumberField, TextField } from '../../components/fields.js';
import { FailureNote } from '../../components/panel.js';
import { usePolled } from '../../components/polling.js';
import { readHeaders } from '../../state/message-text.js';
import { whole } from '../../state/numbers.js';
import { searchOf } from '../../state/route.js';
import { MessagePath } from './message-path.js';
import { useTopicSubjects, type TopicSubjects } from './topic-subjects.js';

const PARTS = ['value', 'key'] as const;

export function SendForm({ topic }: { readonly topic: string }): JSX.Element {
  const action = useAction();
  const form = useRef<HTMLFormElement>(null);
  const [key, setKey] = useState('');
  const [value, setValue] = useState('');
  const [isTombstone, setTombstone] = useState(false);
  const { hasRegistry } = useAbilities();
  const usual = useTopicSubjects(topic);
  const [chosen, setChosen] = useState<Partial<TopicSubjects>>({});
  const subjects = { ...usual.subjects, ...chosen };
  const [headers, setHeaders] = useState('');
  const [partition, setPartition] = useState('');
  const [traced, setTraced] = useState<TracedMessage | null>(null);
  useEffect(() => form.current?.querySelector('input')?.focus(), []);
  const send = async (): Promise<void> => {
    setTraced(null);
    const { value: subject, key: keySubject } = { ...(await usual.read()), ...chosen };
    const message = {
      value: isTombstone ? null : value,
      headers: readHeaders(headers),
      ...(key === '' ? {} : { key, ...(keySubject !== '' && { keySubject }) }),
      ...(partition === '' ? {} : { partition: Number(partition) }),
      ...(subject === '' || isTombstone ? {} : { subject }),
    };
    setTraced(await read<TracedMessage>(`${pathOf('topics', topic)}/trace`, { body: message }));
  };
  return (
    <form
      ref={form}
      class="panel"
      aria-label="Write a message"
      onSubmit={(event) => {
        event.preventDefault();
        void action.run('send', send);
      }}
    >
      <h2>Write a message</h2>
      <div class="fields">
        <TextField name="Message key" example="none" value={key} onValue={setKey} />
        <NumberField name="To partition" least={0} ifEmpty="by key" value={partition} onValue={setPartition} />
      </div>
      <TextField name="Value" kind="lines" value={value} isDisabled={isTombstone} onValue={setValue} />
      <Checkbox name="No value (deletes the key)" isChecked={isTombstone} onChange={setTombstone} />
      {hasRegistry && (
        <div class="fields">
          {PARTS.filter((part) => part === 'value' || usual.subjects.key !== '').map((part) => (
            <SubjectField
              key={part}
              topic={topic}
              part={part}
              value={subjects[part]}
              onValue={(subject) => setChosen({ ...chosen, [part]: subject })}
            />
          ))}
        </div>
      )}
      <TextField name="Headers" kind="lines" example="trace: 1" value={headers} onValue={setHeaders} />
      <div class="actions">
        <button type="submit" class="primary" aria-busy={action.busy !== null}>
          Write
        </button>
        <span class="note" role="status">
          {traced !== null && `Written to partition ${traced.partition} at offset ${whole(traced.offset)}.`}
        </span>
      </div>
      <FailureNote failure={action.failure} onDismiss={action.dismiss} />
      {traced !== null && <MessagePath copies={traced.copies} />}
    </form>
  );
}

interface SubjectFieldProps {
  readonly topic: string;
  readonly part: keyof TopicSubjects;
  readonly value: string;
  readonly onValue: (subject: string) => void;
}

/** Offers the subjects whose names contain what is typed, and at first those that are named after the topic. */
function SubjectField({ topic, part, value, onValue }: SubjectFieldProps): JSX.Element {
  const path = `/v1/schemas${searchOf({ find: value || topic })}`;
  const { value: page } = usePolled<SubjectPage>(path, { isPaused: true });
  const offers = page?.rows.map(({ subject }) => subject) ?? [];
  return (
    <TextField
      name={`Encode the JSON ${part} for a subject`}
      example="none"
      offers={offers}
      value={value}
      onValue={onValue}
    />
  );
}
