/** The methods of the store, as both the client and the service must know them. */
import { isObject } from '../base/input/objects.ts';
import type { MetadataStore } from '../metadata/store/metadata-store.ts';
import type { Kind } from './wire.ts';

type Groups = MetadataStore['groups'];
type Methods = Omit<MetadataStore, 'groups' | 'watch' | 'view' | 'close' | typeof Symbol.asyncDispose> & {
  [Name in keyof Groups as `groups.${Name}`]: Groups[Name];
};
export type StoreMethod = keyof Methods;

/** The number of a method's arguments before its options. */
type CountOf<Method> = Method extends (...args: infer Args) => unknown
  ? Required<Args> extends [...infer Before, unknown]
    ? Before['length']
    : never
  : never;

export const STORE_METHODS: { readonly [Name in StoreMethod]: readonly [kind: Kind, count: CountOf<Methods[Name]>] } = {
  registerBroker: ['write', 1],
  unregisterBroker: ['write', 1],
  updateBroker: ['write', 2],
  heartbeat: ['other', 1],
  createTopic: ['write', 2],
  createTopics: ['write', 1],
  deleteTopic: ['write', 1],
  updateTopic: ['write', 2],
  alterTopicConfigs: ['write', 2],
  allocatePartitions: ['read', 3],
  createPartition: ['write', 1],
  createPartitions: ['write', 1],
  updatePartition: ['write', 3],
  updateLeader: ['write', 4],
  updateIsr: ['write', 3],
  updateReplicas: ['write', 3],
  addPartitions: ['write', 2],
  alterIsr: ['write', 1],
  electLeaders: ['write', 2],
  alterReassignments: ['write', 1],
  listReassignments: ['read', 0],
  getBroker: ['read', 1],
  listBrokers: ['read', 0],
  getTopic: ['read', 1],
  listTopics: ['read', 0],
  getPartition: ['read', 2],
  listPartitions: ['read', 1],
  metadata: ['read', 0],
  health: ['read', 0],
  propose: ['write', 1],
  // It can carry a heartbeat, which may fence or unfence a broker.
  query: ['other', 1],
  'groups.join': ['other', 1],
  'groups.sync': ['other', 1],
  'groups.heartbeat': ['other', 1],
  'groups.consumerHeartbeat': ['other', 1],
  'groups.streamsHeartbeat': ['other', 1],
  'groups.leave': ['write', 1],
  'groups.commitOffsets': ['write', 1],
  'groups.deleteOffsets': ['write', 1],
  'groups.fetchOffsets': ['read', 1],
  'groups.listTopics': ['read', 1],
  'groups.list': ['read', 0],
  'groups.describe': ['read', 1],
  'groups.delete': ['write', 1],
};

export function kindOfStoreCall(name: StoreMethod, options: unknown): Kind {
  const mayValidate = name === 'createTopics' || name === 'alterTopicConfigs';
  return mayValidate && isObject(options) && options['validateOnly'] === true ? 'read' : STORE_METHODS[name][0];
}
