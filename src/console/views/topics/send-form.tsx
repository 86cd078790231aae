/** Writes one message to a topic, encoded for the topic's subjects or for others, or as it is typed. */
import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { PartitionOffsets, TracedMessage } from '../../../index.ts';
import type { ServedSubject, SubjectPage } from '../../../service/routes/schema-routes.ts';
import { useAbilities } from '../../abilities.ts';
import { ApiFailure, pathOf, read } from '../../api.ts';
import { useAction } from '../../components/action.ts';
import { Checkbox, NumberField, SelectField, TextField } from '../../components/fields.tsx';
import { useKeptState } from '../../components/kept-state.ts';
import { usePolled } from '../../components/polling.ts';
import { headerFields, type HeaderRow } from '../../state/header-rows.ts';
import { whole } from '../../state/numbers.ts';
import { searchOf } from '../../state/route.ts';
import { HeaderFields } from './header-fields.tsx';
import { MessagePath } from './message-path.tsx';
import { useTopicSubjects, type TopicSubjects } from './topic-subjects.ts';
import type { ServedMessage } from '../../../service/results/served-messages.ts';
import { messageQuery } from '../../state/message-query.ts';
import { jsonForSchema, messageTypesIn } from '../../state/schema-text.ts';
import { ActionNotes } from '../../components/action-notes.tsx';

const EMPTY_DRAFT = { key: '', value: '', partition: '', partitioner: 'java', messageType: '' };
const PARTS = ['value', 'key'] as const;

const PARTITIONERS = [
  ['java', 'Java, kafkajs, franz-go'],
  ['librdkafka', 'librdkafka, kcat'],
] as const;

/** The text to send for a key or a value. `subject` is '' if it gets no schema. */
async function textFor(part: keyof TopicSubjects, typed: string, subject: string): Promise<string> {
  if (subject === '') return typed;
  const { shown } = await read<ServedSubject>(pathOf('schemas', subject), {});
  try {
    return jsonForSchema(typed, shown.schema);
  } catch (error) {
    throw new ApiFailure('InvalidArgument', `The ${part} is not valid JSON: ${(error as Error).message}`);
  }
}

async function bodyOf(
  { key, value, headers, partition, partitioner, messageType }: typeof EMPTY_DRAFT & { headers: readonly HeaderRow[] },
  subjects: TopicSubjects,
  isTombstone: boolean,
): Promise<object> {
  return {
    value: isTombstone ? null : await textFor('value', value, subjects.value),
    ...(subjects.value !== '' &&
      !isTombstone && { subject: subjects.value, ...(messageType !== '' && { messageType }) }),
    ...(key !== '' && { key: await textFor('key', key, subjects.key) }),
    ...(key !== '' && subjects.key !== '' && { keySubject: subjects.key }),
    ...(partition !== '' && { partition: Number(partition) }),
    ...headerFields(headers),
    partitioner,
    mustExist: true,
  };
}

/** Like Kafka's producers, it gives a message without a key to the partitions with a leader in turn. */
async function write(
  { topic, partitions, turn }: { topic: string; partitions: number; turn: { current: number } },
  body: object,
): Promise<TracedMessage> {
  const path = pathOf('topics', topic);
  if ('key' in body || 'partition' in body) return read(`${path}/trace`, { body });
  const led = await read<PartitionOffsets[]>(`${path}/offsets?partial=true`, {}).catch(() => []);
  turn.current += 1;
  const partition = led[turn.current % led.length]?.partition ?? turn.current % partitions;
  return read(`${path}/trace`, { body: { ...body, partition } });
}

/** Empty unless the subject has a Protobuf schema. */
function useMessageTypes(subject: string): string[] {
  const { value: page } = usePolled<SubjectPage>(subject === '' ? null : `/v1/schemas${searchOf({ find: subject })}`, {
    isPaused: true,
  });
  const isProtobuf = page?.rows.some((row) => row.subject === subject && row.schemaType === 'PROTOBUF') === true;
  const { value, isCurrent } = usePolled<ServedSubject>(isProtobuf ? pathOf('schemas', subject) : null);
  return isCurrent && value !== null ? messageTypesIn(value.shown.schema) : [];
}

interface Written extends TracedMessage {
  /** As it was typed. '' if the message has no key. */
  readonly key: string;
}

export interface ShownTopic {
  readonly topic: string;
  /** Drafts are kept under the id, so that a new topic of the same name does not get them. */
  readonly topicId: string;
  readonly partitions: number;
}

export function SendForm({ topic, topicId, partitions }: ShownTopic): JSX.Element {
  const action = useAction();
  const form = useRef<HTMLFormElement>(null);
  const [draft, setDraft] = useKeptState(`draft ${topicId}`, EMPTY_DRAFT);
  const { key } = draft;
  const field: Field = (name) => ({
    value: draft[name],
    onValue: (text) => setDraft((was) => ({ ...was, [name]: text })),
  });
  const [isTombstone, setTombstone] = useKeptState(`tombstone ${topicId}`, false);
  const [headers, setHeaders] = useKeptState<readonly HeaderRow[]>(`headers ${topicId}`, []);
  const usual = useTopicSubjects(topic);
  const [chosen, setChosen] = useKeptState<Partial<TopicSubjects>>(`subjects ${topicId}`, {});
  const subjects = { ...usual.subjects, ...chosen };
  const types = useMessageTypes(subjects.value);
  const messageType = types.includes(draft.messageType) ? draft.messageType : '';
  const [traced, setTraced] = useState<Written | null>(null);
  const turn = useRef(Math.floor(Math.random() * partitions));
  useEffect(() => form.current?.querySelector('input')?.focus(), []);
  const send = async (): Promise<void> => {
    setTraced(null);
    const body = await bodyOf({ ...draft, messageType, headers }, { ...(await usual.read()), ...chosen }, isTombstone);
    setTraced({ ...(await write({ topic, partitions, turn }, body)), key });
  };
  return (
    <form
      ref={form}
      class="panel"
      aria-label="Write a message"
      onSubmit={(event) => {
        event.preventDefault();
        void action.run('Write a message', send, { waitsFor: 'the in-sync replicas' });
      }}
    >
      <h2>Write a message</h2>
      <KeyFields field={field} />
      <TextField name="Value" kind="lines" isDisabled={isTombstone} {...field('value')} />
      <NullNote part="key" typed={key} subject={subjects.key} />
      <NullNote part="value" typed={isTombstone ? '' : draft.value} subject={subjects.value} />
      <Checkbox name="No value (deletes the key)" isChecked={isTombstone} onChange={setTombstone} />
      {useAbilities().hasRegistry && (
        <SubjectFields
          topic={topic}
          subjects={subjects}
          hasKey={usual.subjects.key !== ''}
          onChange={(change) => setChosen({ ...chosen, ...change })}
        />
      )}
      <MessageTypeField types={types} {...field('messageType')} value={messageType} />
      <HeaderFields rows={headers} onRows={setHeaders} />
      <div class="actions">
        <button type="submit" class="primary" aria-busy={action.isBusy()}>
          Write
        </button>
        <WrittenNote written={traced} />
      </div>
      <ActionNotes attempts={action.attempts} />
      {traced !== null && <KeyElsewhere topic={topic} written={traced} />}
      {traced !== null && <MessagePath copies={traced.copies} />}
    </form>
  );
}

type Field = (name: keyof typeof EMPTY_DRAFT) => { value: string; onValue: (text: string) => void };

/** The key, and what else decides the partition. */
function KeyFields({ field }: { readonly field: Field }): JSX.Element {
  const { value: key } = field('key');
  return (
    <>
      <div class="fields">
        <TextField name="Message key" example="none" {...field('key')} />
        <NumberField
          name="To partition"
          least={0}
          ifEmpty={key === '' ? 'in turn' : 'by key'}
          {...field('partition')}
        />
      </div>
      {key !== '' && field('partition').value === '' && (
        <SelectField name="Partitioner" choices={PARTITIONERS} {...field('partitioner')} />
      )}
    </>
  );
}

interface NullNoteProps {
  readonly part: keyof TopicSubjects;
  readonly typed: string;
  readonly subject: string;
}

/** Like Confluent's serializers, the service encodes no null. */
function NullNote({ part, typed, subject }: NullNoteProps): JSX.Element | null {
  const { value } = usePolled<ServedSubject>(
    subject !== '' && typed.trim() === 'null' ? pathOf('schemas', subject) : null,
  );
  if (value === null || jsonForSchema(typed, value.shown.schema) !== typed) return null;
  return (
    <p class="note warn" role="status">
      With a schema, null is written as no {part}
      {part === 'value' && '. That is a tombstone, which deletes the key in a compacted topic'}.
    </p>
  );
}

function WrittenNote({ written }: { readonly written: Written | null }): JSX.Element {
  return (
    <span class="note" role="status">
      {written !== null && `Written to partition ${written.partition} at offset ${whole(written.offset)}.`}
    </span>
  );
}

interface MessageTypeProps {
  readonly types: readonly string[];
  /** '' stands for the first type. */
  readonly value: string;
  readonly onValue: (type: string) => void;
}

function MessageTypeField({ types, ...field }: MessageTypeProps): JSX.Element | null {
  if (types.length < 2) return null;
  return <SelectField name="Message type" choices={types.map((type, at) => [at === 0 ? '' : type, type])} {...field} />;
}

/** Warns if the key has a value in another partition, which this message neither replaces nor deletes. */
function KeyElsewhere({
  topic,
  written: { key, partition },
}: {
  readonly topic: string;
  readonly written: Written;
}): JSX.Element | null {
  const { search, timeoutMs } = messageQuery({ key });
  const { value: messages } = usePolled<ServedMessage[]>(
    key === '' ? null : `${pathOf('topics', topic)}/messages${search}`,
    {
      isPaused: true,
      timeoutMs,
    },
  );
  const latest = new Map(messages?.map((message) => [message.partition, message.value]));
  const others = [...latest].filter(([each, value]) => each !== partition && value !== null).map(([each]) => each);
  if (others.length === 0) return null;
  return (
    <p class="banner" role="status">
      This key also has a value in partition {others.join(', ')}, which this message neither replaces nor deletes.
      Choose the partitioner of the topic's producers, or that partition.
    </p>
  );
}

interface SubjectFieldsProps {
  readonly topic: string;
  readonly subjects: TopicSubjects;
  readonly hasKey: boolean;
  readonly onChange: (change: Partial<TopicSubjects>) => void;
}

function SubjectFields({ topic, subjects, hasKey, onChange }: SubjectFieldsProps): JSX.Element {
  return (
    <div class="fields">
      {PARTS.filter((part) => part === 'value' || hasKey).map((part) => (
        <SubjectField
          key={part}
          topic={topic}
          part={part}
          value={subjects[part]}
          onValue={(subject) => onChange({ [part]: subject })}
        />
      ))}
    </div>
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
