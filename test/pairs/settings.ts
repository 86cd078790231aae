/** Changes users, ACLs, quotas, schemas and the settings of brokers and groups, as an admin client does. */
import * as kafka from '../support/kafka/kafka-client.ts';
import type { Setting } from './plan.ts';
import type { Stage } from './stage.ts';
import { check, visiting } from './wire/peer.ts';

const TOPIC = 2;
const BROKERS = { resourceType: 4, resourceName: '' };
const WORKER = { resourceType: 32, resourceName: 'worker' };

export async function changeSetting({ network, registry }: Stage, setting: Setting, variant: number) {
  const name = `name-${variant}`;
  if (setting === 'schema') return registry?.register('input-value', schemaOf(variant));
  if (setting === 'broker') return configure(network, BROKERS, 'log.retention.ms', `${variant + 1}000000000`);
  if (setting === 'group') return configure(network, WORKER, 'share.record.lock.duration.ms', `4${variant}000`);
  return visiting(network, async (admin) => {
    if (setting === 'user') {
      const secrets = { salt: Buffer.from(name), saltedPassword: Buffer.alloc(32, variant) };
      const upsertions = [{ name, mechanism: 1, iterations: 4096, ...secrets }];
      check((await admin.askAny(kafka.alterUserScramCredentials, 0, { deletions: [], upsertions })).results[0]);
    } else if (setting === 'acl') {
      const resource = { resourceType: 2, resourceName: 'secret', resourcePatternType: 3 };
      const creations = [{ ...resource, principal: `User:${name}`, host: '*', operation: 3, permissionType: 3 }];
      check((await admin.askAny(kafka.createAcls, 3, { creations })).results[0]);
    } else {
      const ops = [{ key: 'producer_byte_rate', value: 1e6 * (variant + 1), remove: false }];
      const entries = [{ entity: [{ entityType: 'client-id', entityName: 'plain' }], ops }];
      check((await admin.askAny(kafka.alterClientQuotas, 1, { entries, validateOnly: false })).entries[0]);
    }
  });
}

export function alterTopic({ network }: Stage, topic: string, key: string, value: string) {
  return configure(network, { resourceType: TOPIC, resourceName: topic }, key, value);
}

export function startShareGroupAtEarliest({ network }: Stage) {
  return configure(network, WORKER, 'share.auto.offset.reset', 'earliest');
}

function configure(network: Stage['network'], resource: typeof WORKER, name: string, value: string) {
  const resources = [{ ...resource, configs: [{ name, configOperation: 0, value }] }];
  return visiting(network, async (admin) => {
    check((await admin.askAny(kafka.incrementalAlterConfigs, 1, { resources, validateOnly: false })).responses[0]);
  });
}

function schemaOf(variant: number) {
  return JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: `f${variant}`, type: 'int', default: 0 }] });
}
