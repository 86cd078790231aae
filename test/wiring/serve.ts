/** Starts the HTTP service of a cluster or of a process on etcd. */
import { startService, type Service } from '../../src/service/service.ts';
import { servableOf, type Subject } from '../support/service/service.ts';

export function serve(subject: Subject): Promise<Service> {
  const options = { host: '127.0.0.1', port: 0, token: null, readOnly: false, version: '1.2.3' };
  return startService(servableOf(subject), { ...options });
}
