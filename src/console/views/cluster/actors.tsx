/** Every thread of the cluster, with its busy share and its heap. */
import type { JSX } from 'preact';
import type { DashboardState } from '../../../service/live/dashboard-state.ts';
import type { ActorRow } from '../../../service/results/actors.ts';
import { FailureNote, Panel } from '../../components/panel.tsx';
import { usePolled } from '../../components/polling.ts';
import { presentActors } from '../../state/present.ts';

const MEBIBYTE = 2 ** 20;

export function Actors({ dashboard }: { readonly dashboard: DashboardState }): JSX.Element {
  const { value: actors, failure } = usePolled<readonly ActorRow[]>('/v1/actors');
  return (
    <Panel title="Actors" aside={<span class="note">one thread each, with its busy share and its heap</span>}>
      <FailureNote failure={failure} />
      {actors === null && failure === null && <p class="none loading">Loading…</p>}
      <ul class="actors" aria-label="actors">
        {presentActors(actors ?? [], dashboard).map(({ kind, id, state, busy, heapBytes }) => (
          <li key={`${kind} ${id}`}>
            <strong>
              {kind} {id}
            </strong>
            {busy === null || heapBytes === null ? (
              <span class={state === 'running' ? 'soft' : 'bad'}>{state === 'running' ? state : `! ${state}`}</span>
            ) : (
              <>
                <meter value={busy} aria-hidden="true" />
                <span>{(busy * 100).toFixed(1)} %</span>
                <span class="soft">{(heapBytes / MEBIBYTE).toFixed(1)} MiB</span>
              </>
            )}
          </li>
        ))}
      </ul>
    </Panel>
  );
}
