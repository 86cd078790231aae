/** A network partition: which node is in which group, and what that cuts. By keyboard here, by pointer in the ring. */
import type { JSX } from 'preact';
import { post } from '../../api.js';
import type { DashboardState } from '../../../service/live/dashboard-state.js';
import {
  assign,
  cutsOf,
  groupsFrom,
  offeredNames,
  groupLists,
  groupOf,
  oneGroup,
  type Groups,
} from '../../state/groups.js';
import { useAction } from '../../components/action.js';
import { FailureNote, Panel } from '../../components/panel.js';

interface GroupEditorProps {
  readonly dashboard: DashboardState;
  /** The planned groups, or else those in force. */
  readonly groups: Groups;
  /** Null: discards the plan. */
  readonly onGroups: (groups: Groups | null) => void;
}

export function GroupEditor({ dashboard, groups, onGroups }: GroupEditorProps): JSX.Element {
  const action = useAction();
  const ids = dashboard.nodes.map(({ id }) => id);
  const wanted = cutsOf(groups, ids).map((ends) => ends.join('–'));
  const inForce = cutsOf(groupsFrom(dashboard.partition), ids).map((ends) => ends.join('–'));
  const cuts = wanted.filter((link) => !inForce.includes(link));
  const heals = inForce.filter((link) => !wanted.includes(link));
  const isChanged = cuts.length + heals.length > 0;
  // The new cuts come first, so that the groups are never all connected in between.
  const apply = async (): Promise<void> => {
    if (cuts.length > 0) await post('/v1/partition', { groups: groupLists(groups, ids) });
    await Promise.all(heals.map((link) => post(`/v1/links/${link.replace('–', '/')}/heal`)));
    onGroups(null);
  };
  return (
    <Panel title="Network partition" aside={<span class="note">one group for each node</span>}>
      <div class="groups">
        {ids.map((id) => (
          <fieldset key={id}>
            <legend>Node {id}</legend>
            {offeredNames(groups).map((name) => (
              <label key={name} class="choice">
                <input
                  type="radio"
                  name={`group-of-${id}`}
                  checked={groupOf(groups, id) === name}
                  aria-label={`Node ${id} in group ${name}`}
                  onChange={() => onGroups(assign(groups, [id], name))}
                />
                <span aria-hidden="true">{name}</span>
              </label>
            ))}
          </fieldset>
        ))}
      </div>
      <p class="note" role="status">
        {cuts.length > 0 && `Cuts ${cuts.join(', ')}. `}
        {heals.length > 0 && `Heals ${heals.join(', ')}.`}
        {!isChanged &&
          (inForce.length > 0 ? 'These groups are in force.' : 'All nodes are in one group, so no link will be cut.')}
      </p>
      <div class="actions">
        <button
          type="button"
          class="danger"
          disabled={!isChanged}
          aria-busy={action.busy !== null}
          onClick={() => void action.run('partition', apply)}
        >
          {isChanged && wanted.length === 0 ? 'Heal' : 'Partition'}
        </button>
        <button
          type="button"
          disabled={wanted.length === 0}
          onClick={() => onGroups(inForce.length > 0 ? oneGroup : null)}
        >
          Clear groups
        </button>
      </div>
      <FailureNote failure={action.failure} onDismiss={action.dismiss} />
    </Panel>
  );
}
