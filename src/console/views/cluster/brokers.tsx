/** One row for each broker: its address, whether it runs, how many messages pass, and what can be done to it. */
import type { JSX } from 'preact';
import type { BrowsedBroker } from '../../../index.js';
import type { DashboardBroker } from '../../../service/live/dashboard-state.js';
import { useAbilities } from '../../abilities.js';
import { post } from '../../api.js';
import { useAction, type Action } from '../../components/action.js';
import { ActionButton } from '../../components/action-button.js';
import { Listing } from '../../components/listing.js';
import { Name } from '../../components/name.js';
import { useServedPage } from '../../components/paging.js';
import { Panel } from '../../components/panel.js';
import type { Column } from '../../components/table.js';
import { brokerState } from '../../state/broker-text.js';
import { compact, known } from '../../state/numbers.js';
import { hashOf } from '../../state/route.js';
import { usePageState } from '../../store.js';
import { RegisterBroker } from './register-broker.js';
import { ActionNotes } from '../../components/action-notes.js';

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
