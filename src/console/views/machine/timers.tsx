/** A line for each timer of a definition: when it is due, and why it is stuck. */
import type { JSX } from 'preact';
import type { TimerStatus } from '../../../index.ts';
import { Name } from '../../components/name.tsx';
import { Panel } from '../../components/panel.tsx';
import { Table } from '../../components/table.tsx';
import { moment } from '../../state/numbers.ts';

interface TimersProps {
  readonly timers: readonly TimerStatus[];
  /** The service's time, in Unix ms. */
  readonly now: number;
}

export function TimersPanel({ timers, now }: TimersProps): JSX.Element {
  return (
    <Panel title="Timers">
      <Table
        label="Timers"
        rows={timers}
        keyOf={({ name }) => name}
        toneOf={({ problem }) => (problem === undefined ? '' : 'warn')}
        detailOf={({ problem }) => (problem === undefined ? null : <p class="note">{problem}</p>)}
        columns={[
          { name: 'timer', share: 50, cell: ({ name }) => <Name text={name} /> },
          { name: 'due', cell: (timer) => describeDue(timer, now) },
        ]}
      />
    </Panel>
  );
}

function describeDue({ dueAt, problem }: TimerStatus, now: number): string {
  if (dueAt === null) return problem === undefined ? 'not due' : 'cannot run';
  return `${dueAt > now ? 'at' : 'since'} ${moment(dueAt, now)}`;
}
