/** Registers and checks a schema over the REST API, and turns the registry's reasons into readable sentences. */
import { ClusterError, invalid } from '../../../base/errors/errors.ts';
import type { Reference, SchemaText } from '../formats/parse-schema.ts';
import type { SendToRegistry } from '../host-messages.ts';
import { outlineOf } from './outline.ts';

export interface Registered {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
}

/** The registry has refused a schema because of the subject's compatibility level. */
export class IncompatibleSchema extends ClusterError {
  constructor(subject: string, reasons: readonly string[]) {
    super('InvalidArgument', `The schema is incompatible with subject "${subject}": ${reasons.join(' ')}`);
  }
}

/** The limit on lookups, since no schema may have more references. */
const MAX_LOOKUPS = 500;

export const subjectPath = (subject: string): string => `/subjects/${encodeURIComponent(subject)}`;

/** Resolves with the version that has the schema, which may be an old one. Rejects with a `ClusterError`. */
export async function register(
  send: SendToRegistry,
  subject: string,
  text: SchemaText,
  force = false,
): Promise<Registered> {
  const response = await send('POST', `${subjectPath(subject)}/versions${force ? '?force=true' : ''}`, { ...text });
  const reasons = response.status === 409 ? await findConflicts(send, subject, text) : [];
  if (reasons.length > 0) throw new IncompatibleSchema(subject, reasons);
  const { body, unresolved } = response;
  if (unresolved !== undefined) throw invalid((body as { message: string }).message, { unresolved });
  const { version, id } = bodyOf(response) as Registered;
  return { subject, version, id };
}

/** Why the subject would not take the schema, in sentences. Empty: it would. */
export async function findConflicts(send: SendToRegistry, subject: string, text: SchemaText): Promise<string[]> {
  const response = await send('POST', `/compatibility${subjectPath(subject)}/versions?verbose=true`, { ...text });
  const { is_compatible: isCompatible, messages } = bodyOf(response) as { is_compatible: boolean; messages: string[] };
  if (isCompatible) return [];
  const detail = (name: string): string | undefined =>
    messages.map((message) => new RegExp(`^\\{(?:.*, )?${name}: '?(\\w+)'?\\}$`).exec(message)?.[1]).findLast(Boolean);
  const version = detail('oldSchemaVersion');
  const level = detail('compatibility');
  const reasons = messages
    .filter((message) => !/^\{(?!errorType)/.test(message))
    .map((message) => /description:["'](.*?)["'](?:, additionalInfo:.*)?\}$/s.exec(message)?.[1] ?? message);
  const basis =
    version === undefined || level === undefined ? [] : [`It was compared with version ${version}, under ${level}`];
  return [...reasons, ...basis].map((reason) => reason.replace(/\.?$/, '.'));
}

/**
 * Adds a reference for each name that the schema needs and that has none: to the latest version of the subject which
 * the previous version used for it, or else of the subject with that name.
 */
export async function withReferences(send: SendToRegistry, subject: string, text: SchemaText): Promise<SchemaText> {
  const context = /^:\.[^:]*:/.exec(subject)?.[0] ?? '';
  const latest = async (name: string): Promise<(Registered & Partial<SchemaText>) | undefined> => {
    const { status, body } = await send(
      'GET',
      `${subjectPath(name.startsWith(':.') ? name : context + name)}/versions/latest`,
    );
    return status < 400 ? (body as Registered) : undefined;
  };
  const before = (await latest(subject))?.references ?? [];
  const references: Reference[] = [...text.references];
  const refer = async (name: string, target: string): Promise<boolean> => {
    if (references.some((each) => each.name === name)) return true;
    const found = await latest(target);
    if (found !== undefined) references.push({ name, subject: target, version: found.version });
    return found !== undefined;
  };
  let isComplete = true;
  for (const name of [...outlineOf(text.schemaType, text.schema).needs.keys()].slice(0, MAX_LOOKUPS)) {
    const target = before.find((each) => each.name === name)?.subject ?? name.replace(/^(\.\.?\/)+/, '');
    if (!(await refer(name, target))) isComplete = false;
  }
  // In Avro, a reference may have any name.
  if (!isComplete && text.schemaType === 'AVRO') for (const each of before) await refer(each.name, each.subject);
  return { ...text, references };
}

/** Returns the response body, or throws for an error response. */
export function bodyOf({ status, body }: Awaited<ReturnType<SendToRegistry>>): unknown {
  if (status < 400) return body;
  throw new ClusterError(status < 500 ? 'InvalidArgument' : 'OutcomeUnknown', (body as { message: string }).message);
}
