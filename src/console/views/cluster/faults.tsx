/** All faults that are in force, each with the button that ends it. */
import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import type { DashboardState } from '../../../service/live/dashboard-state.ts';
import { post, remove } from '../../api.ts';
import { ActionButton } from '../../components/action-button.tsx';
import { useAction } from '../../components/action.ts';
import { DialogButton } from '../../components/dialog.tsx';
import { Listing } from '../../components/listing.tsx';
import { usePageOf } from '../../components/paging.ts';
import { Panel } from '../../components/panel.tsx';
import { visibleName } from '../../state/message-text.ts';
import { known, whole } from '../../state/numbers.ts';
import { hashOf } from '../../state/route.ts';
import { Disturb } from './disturb.tsx';
import { ActionNotes } from '../../components/action-notes.tsx';

const VERBS = { end: 'End', heal: 'Heal', restart: 'Restart', resume: 'Resume' } as const;

/** Whether a link to this panel was followed before the panel existed. */
let isSought = false;

function scrollToFaults(): void {
  const panel = document.querySelector('.panel-faults');
  isSought = panel === null;
  panel?.scrollIntoView();
}

/** The attributes of a link that leads to this panel from any view. */
export const TO_FAULTS = { href: hashOf({ view: 'cluster' }), onClick: scrollToFaults };

export function Faults({ dashboard }: { readonly dashboard: DashboardState }): JSX.Element {
  const { readOnly, brokers, faults, groupedFaults } = dashboard;
  const action = useAction();
  // The head of the view scrolls to the top first.
  useEffect(() => (isSought ? scrollToFaults() : undefined), []);
  const ids = brokers.map(({ id }) => id);
  const disturb = !readOnly && ids.length > 0 && (
    <DialogButton text="Disturb requests" dialog={(onClose) => <Disturb brokerIds={ids} onClose={onClose} />} />
  );
  return (
    <Panel title="Faults" aside={disturb}>
      <Listing
        noun="faults"
        list={usePageOf(faults, null, { term: 'faults', size: 10 })}
        none="No fault is in force."
        keyOf={({ path }) => path}
        columns={[
          { name: 'fault', share: 100, cell: ({ text }) => <span class="sentence">{text}</span> },
          { name: 'hits', kind: 'number', cell: ({ hits }) => known(hits) },
          !readOnly && {
            name: 'actions',
            kind: 'buttons',
            cell: ({ text, path, remedy }) => (
              <ActionButton
                text={VERBS[remedy]}
                label={`${VERBS[remedy]}: ${visibleName(text)}`}
                action={action}
                request={() => (remedy === 'end' ? remove(path) : post(`${path}/${remedy}`))}
              />
            ),
          },
        ]}
      />
      {groupedFaults.total > faults.length && (
        <p class="note">
          These are the first {whole(faults.length)} of {whole(groupedFaults.total)} faults.
        </p>
      )}
      <ActionNotes attempts={action.attempts} />
    </Panel>
  );
}
