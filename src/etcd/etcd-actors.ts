/** The table of the actors of a store on etcd, like that of a cluster. Types only. */
import type { ClusterActors } from '../cluster/hosts/cluster-actors.ts';
import type { EtcdLogConfigMessage, EtcdLogControl } from './etcd-messages.ts';

export interface EtcdActors extends Pick<ClusterActors, 'metadata-store'> {
  'etcd-log': { config: EtcdLogConfigMessage; ports: 'host' | 'store'; control: EtcdLogControl };
}
