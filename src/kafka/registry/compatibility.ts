/** Whether a schema may follow the versions of a subject. */
import {
  isSet,
  refusesLikeConfluent,
  respond,
  versionNotFound,
  versionNumber,
  type Call,
  type Outcome,
} from './call.ts';
import { propertyOf, type Contract } from './contracts.ts';
import { RegistryError } from './errors.ts';
import { InvalidSchema, Undecidable } from './formats/format.ts';
import { checkValidationErrors, readPosted, type Posted } from './posted.ts';
import type { Version } from './records.ts';
import { configOf } from './settings.ts';

/** The characters of an earlier schema that a message repeats. */
const MAX_SHOWN = 10_000;

/** Tests a schema's compatibility. Without a version in the path, the subject's level chooses the versions. */
export function testCompatibility(call: Call): Outcome {
  const all = call.state.versions(call.subject);
  const number = call.version === '' ? null : versionNumber(call);
  const named = number === null ? all.slice(-1) : all.filter(({ version }) => version === number);
  if (number !== null && named.length === 0) throw versionNotFound(number);
  const isVerbose = isSet(call, 'verbose');
  let messages: string[];
  try {
    const posted = readPosted(call);
    checkValidationErrors(call, posted, true);
    messages = findConflicts(call, posted, call.version === '' ? all : named);
  } catch (error) {
    if (!isVerbose || !(error instanceof InvalidSchema)) throw error;
    messages = [`Invalid schema: ${error.message}`];
  }
  return respond({ is_compatible: messages.length === 0, ...(isVerbose && { messages }) });
}

/**
 * Returns the reasons for the newest conflicting version. `earlier` is sorted oldest first; deleted versions are
 * skipped.
 */
export function findConflicts(call: Call, posted: Posted, earlier: readonly Version[]): string[] {
  const { compatibilityLevel, compatibilityGroup: group, validateFields } = configOf(call);
  const level = String(compatibilityLevel);
  const isPeer = (each: Version): boolean =>
    !each.deleted && (typeof group !== 'string' || propertyOf(each, group) === propertyOf(posted, group));
  const peers = level.endsWith('_TRANSITIVE')
    ? earlier.filter(isPeer).reverse()
    : [earlier.findLast(isPeer) ?? []].flat();
  const latest = earlier.findLast(({ deleted }) => !deleted);
  const reasons = validateFields === true ? checkReserved(posted, latest ?? {}) : [];
  for (const version of level === 'NONE' ? [] : peers) {
    const found = compare(call, posted, version, level);
    if (found.length === 0) continue;
    reasons.push(
      ...found,
      `{oldSchemaVersion: ${version.version}}`,
      `{oldSchema: '${version.schema.slice(0, MAX_SHOWN)}'}`,
    );
    break;
  }
  return reasons.length === 0 ? [] : [...reasons, `{compatibility: '${level}'}`];
}

function checkReserved(posted: Posted, latest: Contract): string[] {
  const [reserved, before] = [posted, latest].map(
    (each) =>
      new Set(
        propertyOf(each, 'confluent:reserved')
          ?.split(',')
          .map((name) => name.trim())
          .filter(Boolean),
      ),
  ) as [Set<string>, Set<string>];
  const used = posted.parsed.fieldNames().filter((name) => reserved.has(name));
  return [
    ...[...before.difference(reserved)].map((name) => `The field ${name} is no longer reserved.`),
    ...used.map((name) => `The field ${name} is reserved, but the new schema has it.`),
  ];
}

function compare(call: Call, next: Posted, version: Version, level: string): string[] {
  if (next.schemaType !== version.schemaType) return ['Incompatible because of different schema type'];
  const old = call.state.parsed(version);
  const directions = [
    ...(level.startsWith('BACKWARD') ? [] : [[old, next.parsed, 'old', 'new'] as const]),
    ...(level.startsWith('FORWARD') ? [] : [[next.parsed, old, 'new', 'old'] as const]),
  ];
  try {
    const found = directions.flatMap(([reader, writer, ofReader, ofWriter]) =>
      reader.findIncompatibilities(writer).map(({ errorType, description, isStrict }) => {
        const named = description.replace(
          /(?<=\b[Tt]he )(reader|writer)\b/g,
          (role) => `${role === 'reader' ? ofReader : ofWriter} schema`,
        );
        return { isStrict, named, text: `{errorType:'${errorType}', description:'${named}'}` };
      }),
    );
    const action = `allowed a change after version ${version.version} that Confluent's forbids: ${found[0]?.named ?? ''}`;
    const isForbidden =
      found.some(({ isStrict }) => !isStrict) ||
      (found.length > 0 && refusesLikeConfluent(call, 'schema-change', action));
    return isForbidden ? found.map(({ text }) => text) : [];
  } catch (error) {
    if (!(error instanceof Undecidable)) throw error;
    const question = `whether the schema is compatible with version ${version.version} of subject "${call.subject}"`;
    const advice = 'To register it anyway, set the compatibility of the subject to NONE';
    throw new RegistryError('UNDECIDABLE', `This registry cannot decide ${question}: ${error.message}. ${advice}.`);
  }
}
