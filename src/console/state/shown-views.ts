/** Which views have something to show on a cluster. */
import type { DashboardState } from '../../service/live/dashboard-state.ts';
import type { View } from './route.ts';

/** `hasGroups`: the metadata has a group, which only matters while no broker runs. */
export function shownViews({ stateMachine, brokers }: DashboardState, hasGroups: boolean): readonly View[] {
  if (stateMachine !== null) return stateMachine.version === null ? ['cluster'] : ['machine', 'cluster'];
  if (brokers.length > 0) return ['overview', 'topics', 'groups', 'schemas', 'clients', 'cluster'];
  return ['overview', 'topics', ...(hasGroups ? (['groups'] as const) : []), 'cluster'];
}

/** The view to show in place of one that this kind of cluster cannot have. */
export function viewFor(wanted: View, { stateMachine }: DashboardState): View {
  if (stateMachine === null) return wanted === 'machine' ? 'overview' : wanted;
  return wanted === 'cluster' || stateMachine.version === null ? 'cluster' : 'machine';
}
