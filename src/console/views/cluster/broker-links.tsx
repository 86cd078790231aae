/** The links through which brokers copy messages from each other, and how to cut, slow and heal them. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { BrokerLinkStatus } from '../../../index.ts';
import type { DashboardState } from '../../../service/live/dashboard-state.ts';
import { useAbilities } from '../../abilities.ts';
import { post } from '../../api.ts';
import { ActionButton } from '../../components/action-button.tsx';
import { useAction, type Action } from '../../components/action.ts';
import { Dialog, DialogButton } from '../../components/dialog.tsx';
import { NumberField } from '../../components/fields.tsx';
import { Listing } from '../../components/listing.tsx';
import { usePageOf } from '../../components/paging.ts';
import { Panel } from '../../components/panel.tsx';
import { usePolled } from '../../components/polling.ts';
import { whole } from '../../state/numbers.ts';
import { presentBrokerLink } from '../../state/present.ts';
import { ActionNotes } from '../../components/action-notes.tsx';

export function BrokerLinks({ dashboard }: { readonly dashboard: DashboardState }): JSX.Element {
  const action = useAction();
  const { value, failure } = usePolled<BrokerLinkStatus[]>('/v1/broker-links');
  const links = value?.map((link) => presentBrokerLink(link, dashboard));
  return (
    <Panel title="Links between brokers" aside={<span class="note">for replication</span>}>
      <Listing
        noun="links between brokers"
        list={usePageOf(links, failure, { term: 'links', size: 6 })}
        none="There is only one broker."
        keyOf={({ ends }) => ends.join()}
        toneOf={({ isCut, delayMs }) => (isCut ? 'bad' : delayMs > 0 ? 'warn' : '')}
        columns={[
          { name: 'brokers', cell: ({ ends }) => ends.join(' ↔ ') },
          { name: 'state', share: 80, cell: stateOf },
          useAbilities().mayChange && {
            name: 'actions',
            kind: 'buttons',
            cell: (link) => <LinkActions link={link} action={action} />,
          },
        ]}
      />
      <ActionNotes attempts={action.attempts} />
    </Panel>
  );
}

function stateOf({ isCut, delayMs }: BrokerLinkStatus): string {
  if (isCut) return '! cut';
  return delayMs > 0 ? `! slowed by ${whole(delayMs)} ms` : 'no fault';
}

function LinkActions({ link, action }: { readonly link: BrokerLinkStatus; readonly action: Action }): JSX.Element {
  const { ends, isCut, delayMs } = link;
  const path = `/v1/broker-links/${ends.join('/')}`;
  const name = `the link between brokers ${ends.join(' and ')}`;
  const [typed, setMs] = useState<string | null>(null);
  const ms = typed ?? String(delayMs || 500);
  const slow = (onClose: () => void): JSX.Element => (
    <Dialog
      title={`Slow ${name}`}
      verb="Slow"
      onSubmit={() => post(`${path}/delay`, { ms: Number(ms) })}
      onClose={() => {
        setMs(null);
        onClose();
      }}
    >
      <p>Everything between the two arrives late, so writes with acks=all take longer.</p>
      <NumberField name="Delay, ms" least={0} most={60_000} value={ms} onValue={setMs} />
    </Dialog>
  );
  return (
    <div class="actions">
      {(isCut || delayMs > 0) && (
        <ActionButton text="Heal" label={`Heal ${name}`} action={action} request={() => post(`${path}/heal`)} />
      )}
      {!isCut && <DialogButton text="Slow" label={`Slow ${name}`} dialog={slow} />}
      {!isCut && (
        <ActionButton text="Cut" label={`Cut ${name}`} isDanger action={action} request={() => post(`${path}/cut`)} />
      )}
    </div>
  );
}
