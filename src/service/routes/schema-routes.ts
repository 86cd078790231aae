/** The subjects of the schema registry, for the page and the command: a browser cannot ask the registry itself. */
import type { UsedSchema } from '../../index.ts';
import { isObject } from '../../base/input/objects.ts';
import { isAvroPrimitive, recognize } from '../../kafka/registry/files/outline.ts';
import { bodyOf, findConflicts, register, subjectPath, withReferences } from '../../kafka/registry/files/requests.ts';
import type { Reference, SchemaText } from '../../kafka/registry/formats/parse-schema.ts';
import type { SendToRegistry } from '../../kafka/registry/host-messages.ts';
import { withoutMark } from '../../base/input/text-input.ts';
import { readFlag, readInteger } from '../requests/body.ts';
import { MAX_ROWS, DEFAULT_ROWS } from './browse-routes.ts';
import { invalid, Refusal } from '../requests/error-response.ts';
import type { Parts } from '../parts.ts';
import { registryOf } from './registry-requests.ts';
import type { Context, RouteTable } from '../requests/route-table.ts';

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
  /** The version numbers that are not deleted. */
  readonly versions: readonly number[];
  /** The version that `?version=` names, or the latest. */
  readonly shown: SchemaVersion;
}

export interface RegisteredSchema extends SubjectRow {
  /** False: the subject had this version already. */
  readonly isNew: boolean;
}

export interface CheckedSchema {
  readonly subject: string;
  readonly isCompatible: boolean;
  readonly reasons: readonly string[];
  /** False: the subject has no version with which it could conflict. */
  readonly hasVersions: boolean;
}

export function addSchemaRoutes(app: RouteTable, { served: { cluster } }: Parts): void {
  const send = registryOf(cluster);
  addReading(app, send);
  addChanging(app, send);
}

function addReading(app: RouteTable, send: SendToRegistry): void {
  const ask = async <Answer>(path: string): Promise<Answer> => answerOf(await send('GET', path)) as Answer;
  app.get('/v1/schemas', async (context) => {
    const { find = '', topic, offset = '0', limit = String(DEFAULT_ROWS) } = context.req.query();
    const first = readInteger(offset, 'offset');
    const count = Math.min(MAX_ROWS, readInteger(limit, 'limit'));
    const found = (await ask<string[]>('/subjects?subjectPrefix=:*:'))
      .filter((name) => name.toLowerCase().includes(find.toLowerCase()))
      .filter((name) => topic === undefined || name === `${topic}-key` || name === `${topic}-value`);
    const rows: SubjectRow[] = [];
    for (const name of found.slice(first, first + count)) {
      // A subject that is deleted in the meantime is left out.
      const latest = await ask<SchemaVersion>(`${subjectPath(name)}/versions/latest`).catch(() => null);
      if (latest !== null)
        rows.push({ subject: name, version: latest.version, id: latest.id, schemaType: latest.schemaType });
    }
    return context.json({ total: found.length, rows } satisfies SubjectPage);
  });
  app.get('/v1/schemas/:subject', async (context) => {
    const subject = context.req.param('subject');
    const version = context.req.query('version');
    const name = encodeURIComponent(subject);
    const number = version === undefined ? 'latest' : readInteger(version, 'version');
    const [shown, versions, { compatibilityLevel: compatibility }, { mode }] = await Promise.all([
      ask<SchemaVersion>(`/subjects/${name}/versions/${number}`),
      ask<number[]>(`/subjects/${name}/versions`),
      ask<{ compatibilityLevel: string }>(`/config/${name}?defaultToGlobal=true`),
      ask<{ mode: string }>(`/mode/${name}?defaultToGlobal=true`),
    ]);
    return context.json({ subject, compatibility, mode, versions, shown } satisfies ServedSubject);
  });
}

function addChanging(app: RouteTable, send: SendToRegistry): void {
  const versionsOf = async (subject: string): Promise<number[]> => {
    const { status, body } = await send('GET', `${subjectPath(subject)}/versions`);
    return status < 400 ? (body as number[]) : [];
  };
  app.post('/v1/schemas/:subject', async (context) => {
    const subject = context.req.param('subject');
    const text = await withReferences(send, subject, readSchema(context));
    const before = await versionsOf(subject);
    const stored = await register(send, subject, text, context.var.body['force'] === true);
    const isNew = !before.includes(stored.version);
    return context.json({ ...stored, schemaType: text.schemaType, isNew } satisfies RegisteredSchema);
  });
  app.post('/v1/schemas/:subject/check', async (context) => {
    const subject = context.req.param('subject');
    const reasons = await findConflicts(send, subject, await withReferences(send, subject, readSchema(context)));
    const hasVersions = (await versionsOf(subject)).length > 0;
    return context.json({ subject, isCompatible: reasons.length === 0, reasons, hasVersions } satisfies CheckedSchema);
  });
  app.delete('/v1/schemas/:subject', async (context) => {
    const subject = context.req.param('subject');
    const version = context.req.query('version');
    const path = subjectPath(subject) + (version === undefined ? '' : `/versions/${readInteger(version, 'version')}`);
    const isPermanent = readFlag(context, 'permanent') === true;
    // The registry permanently deletes only what is soft-deleted, which an earlier call may already have done.
    const soft = await send('DELETE', path);
    const isSoftDeleted = soft.status < 400 || soft.status === 404;
    const deleted = answerOf(isPermanent && isSoftDeleted ? await send('DELETE', `${path}?permanent=true`) : soft);
    return context.json({ subject, versions: [deleted].flat() });
  });
}

/** By the error codes of the registry's API. */
const NOT_FOUND_REASONS: Readonly<Record<number, string>> = {
  40401: 'noSubject',
  40402: 'noVersion',
  40404: 'softDeleted',
  40406: 'softDeleted',
};

function answerOf(response: Awaited<ReturnType<SendToRegistry>>): unknown {
  if (response.status !== 404) return bodyOf(response);
  const { message, code } = response.body as { message: string; code: number };
  throw new Refusal('NotFound', message, { details: { reason: NOT_FOUND_REASONS[code] } });
}

/** The registry checks the rest. A reference without a version means the latest. */
function readSchema(context: Context): SchemaText {
  const { schema: given, schemaType, references = [] } = context.var.body;
  if (typeof given !== 'string')
    throw invalid('schema must be a string that contains the schema. Encode an object as JSON first.');
  if (!Array.isArray(references) || !references.every(isObject))
    throw invalid('references must be an array of objects.');
  const schema = withoutMark(given);
  const type = schemaType ?? (isAvroPrimitive(schema) ? 'AVRO' : recognize(schema));
  if (type !== 'AVRO' && type !== 'PROTOBUF' && type !== 'JSON')
    throw invalid(
      'Cannot tell whether the schema is Avro, Protobuf or JSON Schema. Correct it, or specify its format.',
    );
  return {
    schema,
    schemaType: type,
    references: references.map((each) => ({ version: -1, ...each })) as Reference[],
  };
}
