/** What the choice of a leader needs from the cluster's host. Types only. */
import type { Changes } from '../../consensus/client/waiting.ts';
import type { MembershipView } from '../hosts/membership-view.ts';
import type { StatusSources } from '../metrics/gather.ts';
import type { ResolvedOptions } from '../options/options.ts';

export interface LeadershipHost extends Pick<StatusSources, 'router' | 'nodes' | 'links' | 'replicas' | 'divergence'> {
  readonly options: ResolvedOptions;
  readonly membership: MembershipView;
  readonly changes: Changes;
  /** The ids of nodes that are being removed. */
  readonly leaving: ReadonlySet<number>;
  readonly stopped: boolean;
  checkRuns(): void;
}
