/** The subjects of the schema registry, for the page: a browser cannot ask the registry itself. */
import { ClusterError, type UsedSchema } from '../index.js';
import { readWhole } from './body.js';
import { MAX_ROWS, DEFAULT_ROWS } from './browse-routes.js';
import { Refusal } from './error-response.js';
import type { Parts } from './parts.js';
import type { App } from './web.js';

export interface SchemaVersion {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly schemaType: UsedSchema['type'];
  readonly references?: readonly { readonly name: string; readonly subject: string; readonly version: number }[];
  readonly schema: string;
}

/** A subject with its latest version. */
export type SubjectRow = Omit<SchemaVersion, 'schema' | 'references'>;

export interface SubjectPage {
  readonly total: number;
  readonly rows: readonly SubjectRow[];
}

export interface ServedSubject {
  readonly subject: string;
  readonly compatibility: string;
  readonly mode: string;
  /** The numbers of those that are not deleted. */
  readonly versions: readonly number[];
  /** The one that `?version=` names, or the latest. */
  readonly shown: SchemaVersion;
}

export function addSchemaRoutes(app: App, { served: { cluster } }: Parts): void {
  const ask = async <Answer>(path: string): Promise<Answer> => {
    const url = cluster?.schemaRegistryUrl;
    if (url === undefined) throw new Refusal('NotFound', 'no schema registry runs here: start with --schema-registry');
    const response = await fetch(`${url}${path}`).catch(() => {
      throw new ClusterError('Stopped', 'the schema registry does not respond');
    });
    const body: unknown = await response.json();
    if (!response.ok) throw new Refusal('NotFound', (body as { message: string }).message);
    return body as Answer;
  };
  app.get('/v1/schemas', async (context) => {
    const { find = '', offset = '0', limit = String(DEFAULT_ROWS) } = context.req.query();
    const [first, count] = [readWhole(offset, 'offset'), Math.min(MAX_ROWS, readWhole(limit, 'limit'))];
    const found = (await ask<string[]>('/subjects')).filter((name) => name.toLowerCase().includes(find.toLowerCase()));
    const rows: SubjectRow[] = [];
    for (const name of found.slice(first, first + count)) {
      // One that is deleted meanwhile is left out.
      const latest = await ask<SchemaVersion>(`/subjects/${encodeURIComponent(name)}/versions/latest`).catch(
        () => null,
      );
      if (latest !== null)
        rows.push({ subject: name, version: latest.version, id: latest.id, schemaType: latest.schemaType });
    }
    return context.json({ total: found.length, rows } satisfies SubjectPage);
  });
  app.get('/v1/schemas/:subject', async (context) => {
    const [subject, version] = [context.req.param('subject'), context.req.query('version')];
    const name = encodeURIComponent(subject);
    const number = version === undefined ? 'latest' : readWhole(version, 'version');
    const [shown, versions, { compatibilityLevel: compatibility }, { mode }] = await Promise.all([
      ask<SchemaVersion>(`/subjects/${name}/versions/${number}`),
      ask<number[]>(`/subjects/${name}/versions`),
      ask<{ compatibilityLevel: string }>(`/config/${name}?defaultToGlobal=true`),
      ask<{ mode: string }>(`/mode/${name}?defaultToGlobal=true`),
    ]);
    return context.json({ subject, compatibility, mode, versions, shown } satisfies ServedSubject);
  });
}
