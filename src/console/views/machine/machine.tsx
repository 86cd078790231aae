/** The view of a user's definition: a form for its calls, the latest calls in the log, and its state. */
import type { JSX } from 'preact';
import { Panel } from '../../components/panel.tsx';
import { ViewHead } from '../../components/view.tsx';
import { usePageState } from '../../store.ts';
import { EntryTable } from '../cluster/log-entries.tsx';
import { CallForm } from './call-form.tsx';
import { StatePanel } from './state-tree.tsx';
import { TimersPanel } from './timers.tsx';

export function MachineView(): JSX.Element | null {
  const { dashboard } = usePageState();
  if (dashboard === null || dashboard.stateMachine === null) return null;
  const { stateMachine, engine, leader, timers = [] } = dashboard;
  return (
    <>
      <ViewHead
        title={stateMachine.name}
        facts={[
          ['Version in force', stateMachine.version],
          engine === null ? ['Leader', leader === null ? 'none' : `node ${leader}`] : ['Prefix in etcd', engine.prefix],
        ]}
      />
      <div class="halves">
        <div class="column">
          <CallForm />
          {timers.length > 0 && <TimersPanel timers={timers} now={dashboard.at} />}
          {engine === null && (
            <Panel title="Log">
              <EntryTable isBrief />
            </Panel>
          )}
        </div>
        <StatePanel dashboard={dashboard} />
      </div>
    </>
  );
}
