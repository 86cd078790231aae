/** A network partition: which node is in which group, and what that cuts. By keyboard here, by pointer in the ring. */
import type { JSX } from 'preact';
import { post } from '../../api.ts';
import type { DashboardState } from '../../../service/live/dashboard-state.ts';
import {
  assign,
  cutsOf,
  describeBridgedCuts,
  groupsFrom,
  offeredNames,
  groupLists,
  groupOf,
  oneGroup,
  type Groups,
} from '../../state/groups.ts';
import { ActionButton } from '../../components/action-button.tsx';
import type { Action } from '../../components/action.ts';
import { Panel } from '../../components/panel.tsx';
import { ActionNotes } from '../../components/action-notes.tsx';

interface GroupEditorProps {
  readonly dashboard: DashboardState;
  /** The planned groups, or else those in force. */
  readonly groups: Groups;
  /** Null: discards the plan. */
  readonly onGroups: (groups: Groups | null) => void;
  readonly action: Action;
}

type Plan = Readonly<Record<'wanted' | 'inForce' | 'cuts' | 'heals', string[]>> & { ids: number[]; isChanged: boolean };

function planOf({ dashboard, groups }: GroupEditorProps): Plan {
  const ids = dashboard.nodes.map(({ id }) => id);
  const wanted = cutsOf(groups, ids).map((ends) => ends.join('–'));
  const inForce = cutsOf(groupsFrom(dashboard.partition), ids).map((ends) => ends.join('–'));
  const cuts = wanted.filter((link) => !inForce.includes(link));
  const heals = inForce.filter((link) => !wanted.includes(link));
  return { ids, wanted, inForce, cuts, heals, isChanged: cuts.length + heals.length > 0 };
}

/** Puts the planned groups into force. `suffix` sets the label apart from that of another such button. */
export function PartitionButton({
  suffix = '',
  ...props
}: GroupEditorProps & { readonly suffix?: string }): JSX.Element {
  const { groups, onGroups, action } = props;
  const { ids, wanted, heals, isChanged } = planOf(props);
  const text = isChanged && wanted.length === 0 ? 'Heal' : 'Partition';
  const apply = async (): Promise<void> => {
    const body = wanted.length === 0 ? {} : { groups: groupLists(groups, ids) };
    await post(heals.length > 0 ? '/v1/partition/heal' : '/v1/partition', body);
    onGroups(null);
  };
  return (
    <ActionButton text={text} label={text + suffix} isDanger isDisabled={!isChanged} action={action} request={apply} />
  );
}

function describePresent({ partition, links }: DashboardState, ids: readonly number[]): string {
  if (partition !== null) return 'These groups are in force.';
  const cuts = links.filter(({ directions }) => directions.length > 0 && directions.every(({ cut }) => cut));
  if (cuts.length === 0) return 'All nodes are in one group, so no link will be cut.';
  return describeBridgedCuts(
    cuts.map(({ ends }) => ends),
    ids,
  );
}

export function GroupEditor(props: GroupEditorProps): JSX.Element {
  const { groups, onGroups, action } = props;
  const { ids, wanted, inForce, cuts, heals, isChanged } = planOf(props);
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
        {!isChanged && describePresent(props.dashboard, ids)}
      </p>
      <div class="actions">
        <PartitionButton {...props} />
        <button
          type="button"
          disabled={wanted.length === 0}
          onClick={() => onGroups(inForce.length > 0 ? oneGroup : null)}
        >
          Clear groups
        </button>
      </div>
      <ActionNotes attempts={action.attempts} />
    </Panel>
  );
}
