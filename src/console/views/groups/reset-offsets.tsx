/** The dialog that moves the offsets of a group. It shows where they would go before anything is changed. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { BrowsePage, MovedOffset } from '../../../index.ts';
import { pathOf, post } from '../../api.ts';
import { Dialog } from '../../components/dialog.tsx';
import { NumberField, SelectField, TextField } from '../../components/fields.tsx';
import { Name } from '../../components/name.tsx';
import { FailureNote } from '../../components/panel.tsx';
import { usePolled, type Polled } from '../../components/polling.ts';
import { Table } from '../../components/table.tsx';
import { known, plural, whole } from '../../state/numbers.ts';
import { FIRST_RESET, resetOf, TARGETS, type ResetForm } from '../../state/offset-reset.ts';
import { describeHeldTopics, skippedBy, type HeldPartition } from '../../state/open-transactions.ts';
import { searchOf } from '../../state/route.ts';
import { useTopicOffsets } from '../topics/topic-offsets.ts';

const PREVIEW_ROWS = 200;
/** The longest page that the service sends. */
const OFFERED_TOPICS = 200;

interface ResetOffsetsProps {
  readonly groupId: string;
  /** The partitions that the group reads. */
  readonly partitions: readonly HeldPartition[];
  readonly hasOffsets: boolean;
  readonly members: number;
  readonly onClose: () => void;
}

export function ResetOffsets({ groupId, partitions, hasOffsets, members, onClose }: ResetOffsetsProps): JSX.Element {
  const [form, setForm] = useState(FIRST_RESET);
  const field = (name: keyof ResetForm): { value: string; onValue: (value: string) => void } => ({
    value: form[name],
    onValue: (value) => setForm((was) => ({ ...was, [name]: value })),
  });
  const path = `${pathOf('groups', groupId)}/reset-offsets`;
  const reset = members === 0 ? resetOf(form, hasOffsets) : null;
  const body = { ...reset, validateOnly: true };
  const { value: moved, failure, isCurrent } = usePolled<MovedOffset[]>(reset === null ? null : path, { body });
  const topics = [...new Set(partitions.map(({ topic }) => topic))];
  return (
    <Dialog
      title={`Reset the offsets of ${groupId}`}
      verb="Reset"
      isRisky
      isDisabled={!isCurrent || failure !== null}
      onSubmit={() => post(path, { ...reset })}
      onClose={onClose}
    >
      <div class="fields">
        <SelectField name="Move to" choices={TARGETS} {...field('target')} />
        {form.target === 'offset' && <NumberField name="Offset" least={0} {...field('offset')} />}
        {form.target === 'time' && <TextField name="Time" kind="time" isRequired {...field('time')} />}
        {form.target === 'shift' && <NumberField name="Messages (negative: back)" {...field('shift')} />}
      </div>
      <div class="fields">
        <TopicChoice own={topics} hasOffsets={hasOffsets} {...field('topic')} />
        {form.topic !== '' && <NumberField name="Partition" least={0} ifEmpty="all" {...field('partition')} />}
      </div>
      {members > 0 && (
        <p class="banner">
          The group has {plural(members, 'member')}. Stop its consumers first, since they would overwrite the offsets.
        </p>
      )}
      {reset !== null && <Progress isCurrent={isCurrent} failure={failure} />}
      {moved !== null && failure === null && (
        <>
          <Preview moved={moved} isCurrent={isCurrent} />
          <SkippedNote moved={moved} chosen={form.topic} own={partitions} />
        </>
      )}
    </Dialog>
  );
}

function Progress({ isCurrent, failure }: Omit<Polled<unknown>, 'value'>): JSX.Element {
  return isCurrent ? <FailureNote failure={failure} /> : <p class="note loading">Loading…</p>;
}

interface TopicChoiceProps {
  readonly own: readonly string[];
  readonly hasOffsets: boolean;
  readonly value: string;
  readonly onValue: (topic: string) => void;
}

/** The group's own topics come first. If there are too many others, it also has a field to search them. */
function TopicChoice({ own, hasOffsets, value, onValue }: TopicChoiceProps): JSX.Element {
  const [find, setFind] = useState('');
  const path = `/v1/browse/topics${searchOf({ find, limit: String(OFFERED_TOPICS) })}`;
  const { value: page, isCurrent } = usePolled<BrowsePage<{ name: string }>>(path, { isPaused: true });
  const { total = 0, rows = [] } = page ?? {};
  const names = [...new Set([...own, ...rows.map(({ name }) => name), value])].filter((name) => name !== '');
  const first = ['', hasOffsets ? 'every topic with offsets' : 'choose one'] as const;
  const isCut = total > rows.length;
  return (
    <>
      {(isCut || find !== '' || (page !== null && !isCurrent)) && (
        <TextField
          name={isCut ? `Find a topic (${whole(rows.length)} of ${whole(total)} offered)` : 'Find a topic'}
          value={find}
          onValue={setFind}
        />
      )}
      <SelectField
        name="Topic"
        choices={[first, ...names.map((name) => [name, name] as const)]}
        value={value}
        onValue={onValue}
      />
    </>
  );
}

function Preview({ moved, isCurrent }: { moved: readonly MovedOffset[]; isCurrent: boolean }): JSX.Element {
  const [rows, setRows] = useState(PREVIEW_ROWS);
  const changed = moved.filter(({ previous, offset }) => previous !== offset).length;
  return (
    <>
      <div class="reset-preview" aria-busy={!isCurrent}>
        <Table
          label="preview"
          rows={moved.slice(0, rows)}
          keyOf={({ topic, partition }) => `${topic}:${partition}`}
          columns={[
            { name: 'topic', share: 50, cell: ({ topic }) => <Name text={topic} /> },
            { name: 'partition', kind: 'number', cell: ({ partition }) => partition },
            { name: 'now', kind: 'number', cell: ({ previous }) => <span class="soft">{known(previous)}</span> },
            { name: 'new', kind: 'number', cell: ({ offset }) => <strong>{whole(offset)}</strong> },
          ]}
        />
      </div>
      <p class="note" role="status">
        {whole(changed)} of {plural(moved.length, 'offset')} will change.
        {moved.length > rows && ` The first ${whole(rows)} are shown.`}
      </p>
      {moved.length > rows && (
        <button type="button" onClick={() => setRows(4 * rows)}>
          Show more
        </button>
      )}
    </>
  );
}

interface SkippedNoteProps {
  readonly moved: readonly MovedOffset[];
  /** The chosen topic, which the group need not read yet. '' stands for its own. */
  readonly chosen: string;
  readonly own: readonly HeldPartition[];
}

function SkippedNote({ moved, chosen, own }: SkippedNoteProps): JSX.Element | null {
  const offsets = useTopicOffsets(chosen === '' ? null : chosen);
  const partitions = offsets?.map((each) => ({ ...each, topic: chosen })) ?? own;
  const heldBack = describeHeldTopics(skippedBy(moved, partitions));
  if (heldBack === null) return null;
  return (
    <p class="banner sentence" role="status">
      {heldBack} This reset skips messages that consumers with read_committed have not received.
    </p>
  );
}
