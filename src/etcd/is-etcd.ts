/** Tells the statuses of the two engines apart. The command uses it without loading either engine. */
import type { EtcdStatus } from './etcd-status.ts';

/** The status of Raft nodes names no engine. */
export function isEtcd<Status extends object>(status: Status): status is Extract<Status, Pick<EtcdStatus, 'engine'>> {
  return 'engine' in status && status.engine === 'etcd';
}
