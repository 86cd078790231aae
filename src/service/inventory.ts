/** Lists what a baseline of the present state would contain, so that parts of it can be removed later. */
import type { Cluster, MetadataStore } from '../index.js';
import { subjectPath } from '../registry/files/requests.js';
import { registryOf } from './registry-requests.js';

/** It belongs to the registry, and to no scope. */
export const SCHEMAS_TOPIC = '_schemas';

/** It does nothing if the part is gone already. */
export type Removal = () => Promise<void>;

/** The keys are the same in every inventory. */
export type Inventory = ReadonlyMap<string, Removal>;

type Entry = readonly [key: string, removal: Removal];

interface Stored {
  readonly topics: readonly { readonly name: string }[];
  readonly settings: readonly { readonly kind: string; readonly name: string; readonly values: object }[];
}

interface ListedSchema {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
}

export async function takeInventory(cluster: Cluster, store: MetadataStore): Promise<Inventory> {
  const stored = (await store.query({ type: 'baseline' })).value as Stored;
  return new Map([...topicsIn(stored, store), ...settingsIn(stored, store), ...(await listSchemas(cluster))]);
}

export function keyOfTopic(name: string): string {
  return JSON.stringify(['topic', name]);
}

function topicsIn({ topics }: Stored, store: MetadataStore): Entry[] {
  return topics
    .filter(({ name }) => name !== SCHEMAS_TOPIC)
    .map(({ name }) => [
      keyOfTopic(name),
      async () => {
        if ((await store.getTopic(name)) !== undefined) await store.deleteTopic(name);
      },
    ]);
}

/** Users, ACLs and quotas are stored as settings too. */
function settingsIn({ settings }: Stored, store: MetadataStore): Entry[] {
  return settings.flatMap(({ kind, name, values }) =>
    Object.keys(values).map((setting): Entry => [
      JSON.stringify(['setting', kind, name, setting]),
      async () => {
        await store.propose({ type: 'alter_settings', data: { kind, name, changes: [{ setting, value: null }] } });
      },
    ]),
  );
}

/** The newest is first, since the registry keeps a schema as long as another refers to it. */
async function listSchemas(cluster: Cluster): Promise<Entry[]> {
  if (cluster.schemaRegistryUrl === undefined) return [];
  const send = registryOf(cluster);
  const { status, body } = await send('GET', '/schemas?subjectPrefix=:*:');
  const schemas = status < 400 ? (body as ListedSchema[]) : [];
  return schemas
    .toSorted((one, other) => other.id - one.id)
    .map(({ subject, version }) => [
      JSON.stringify(['schema', subject, version]),
      async () => {
        const path = `${subjectPath(subject)}/versions/${version}`;
        await send('DELETE', path);
        await send('DELETE', `${path}?permanent=true`);
      },
    ]);
}
