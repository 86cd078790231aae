/** One row for each broker: its address, whether it runs, how many messages pass, and what can be done to it. */
import type { JSX } from 'preact';
import type { BrowsedBroker } from '../../../index.ts';
import type { DashboardBroker } from '../../../service/live/dashboard-state.ts';
import { useAbilities } from '../../abilities.ts';
import { post } from '../../api.ts';
import { useAction, type Action } from '../../components/action.ts';
import { ActionButton } from '../../components/action-button.tsx';
import { Listing } from '../../components/listing.tsx';
import { Name } from '../../components/name.tsx';
import { useServedPage } from '../../components/paging.ts';
import { Panel } from '../../components/panel.tsx';
import type { Column } from '../../components/table.tsx';
import { brokerState } from '../../state/broker-text.ts';
import { compact, known } from '../../state/numbers.ts';
import { hashOf } from '../../state/route.ts';
import { usePageState } from '../../store.ts';
import { RegisterBroker } from './register-broker.tsx';
import { ActionNotes } from '../../components/action-notes.tsx';

/** `isBrief`: without the buttons, and with a link to the view that has them. */
export function Brokers({ isBrief = false }: { readonly isBrief?: boolean }): JSX.Element {
  const action = useAction();
  const { dashboard } = usePageState();
  const { mayChange, brokers } = useAbilities();
  const hasButtons = mayChange && !isBrief;
  const list = useServedPage<BrowsedBroker>('/v1/browse/brokers', {}, { term: 'brokers', size: 15 });
  const runningOf = (broker: BrowsedBroker): DashboardBroker | undefined =>
    dashboard?.brokers.find(({ id }) => id === broker.id);
  const counted = (name: string, count: keyof NonNullable<DashboardBroker['counts']>): Column<BrowsedBroker> => ({
    name,
    kind: 'number',
    isWideOnly: isBrief,
    cell(broker) {
      const value = runningOf(broker)?.counts?.[count];
      return value === undefined || count === 'partitionsLed' ? known(value) : compact(value);
    },
  });
  const aside = isBrief ? (
    <a href={hashOf({ view: 'cluster' })}>Inspect and break the cluster →</a>
  ) : (
    <span class="note">messages written and read by Kafka clients</span>
  );
  return (
    <Panel title="Brokers" aside={hasButtons && brokers === 0 ? <RegisterBroker /> : aside}>
      <div class={isBrief ? 'stack' : 'stack running'}>
        <Listing
          noun="brokers"
          list={list}
          none="No broker is registered."
          keyOf={({ id }) => id}
          toneOf={(broker) => brokerState(broker.status, runningOf(broker)).tone}
          columns={[
            { name: 'id', cell: ({ id }) => id },
            { name: 'address', share: 30, cell: ({ addr }) => <Name text={addr} /> },
            { name: 'rack', share: 20, isWideOnly: true, cell: ({ rack }) => <Name text={rack || '–'} /> },
            { name: 'state', cell: (broker) => brokerState(broker.status, runningOf(broker)).text },
            counted('leads', 'partitionsLed'),
            counted('in/s', 'messagesInPerSecond'),
            counted('out/s', 'messagesOutPerSecond'),
            hasButtons && {
              name: 'actions',
              kind: 'buttons',
              cell(broker) {
                const running = runningOf(broker);
                return running !== undefined && <BrokerActions broker={running} action={action} />;
              },
            },
          ]}
        />
      </div>
      <ActionNotes attempts={action.attempts} />
    </Panel>
  );
}

const ACTIONS: Readonly<Record<DashboardBroker['state'], readonly string[]>> = {
  running: ['Kill', 'Stop', 'Pause'],
  paused: ['Kill', 'Stop', 'Resume'],
  stopped: ['Restart'],
  killed: ['Restart'],
  failed: ['Restart'],
};

function BrokerActions({
  broker: { id, state },
  action,
}: {
  readonly broker: DashboardBroker;
  readonly action: Action;
}): JSX.Element {
  return (
    <div class="actions">
      {ACTIONS[state].map((name) => (
        <ActionButton
          key={name}
          text={name}
          label={`${name} broker ${id}`}
          isDanger={name === 'Kill' || name === 'Stop'}
          action={action}
          request={() => post(`/v1/brokers/${id}/${name.toLowerCase()}`)}
        />
      ))}
    </div>
  );
}
