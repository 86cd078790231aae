/** Finds the version of a subject that is the same as a posted schema. */
import { isDeepStrictEqual } from 'node:util';
import { inAnyContext, isSet, refusesLikeConfluent, respond, versionsOf, type Call, type Outcome } from './call.ts';
import { identityOf, propertyOf, VERSION_PROPERTY, withVersion } from './contracts.ts';
import { RegistryError } from './errors.ts';
import { InvalidSchema } from './formats/format.ts';
import { checkValidationErrors, completed, readPosted, type Posted } from './posted.ts';
import { showVersion } from './reading.ts';
import { hashOf, type Version } from './records.ts';

export function lookUp(call: Call): Outcome {
  const withDeleted = isSet(call, 'deleted');
  const isWanted = ({ deleted }: Version): boolean => withDeleted || !deleted;
  const known = inAnyContext(call, (subject) => {
    const there = { ...call, subject };
    try {
      const posted = readPosted(there);
      return findSame(there, posted, isWanted) ?? findSame(there, completed(there, posted), isWanted);
    } catch (error) {
      // Its references may exist only in another context.
      if (error instanceof InvalidSchema) return undefined;
      throw error;
    }
  });
  if (known !== undefined) return respond(showVersion(call, known));
  checkValidationErrors(call, readPosted(call), false);
  versionsOf(call, withDeleted);
  throw new RegistryError('SCHEMA_NOT_FOUND', 'Schema not found');
}

/** The newest version with exactly this text, or else with the same meaning. */
export function findSame(call: Call, posted: Posted, isWanted: (version: Version) => boolean): Version | undefined {
  const { state, subject } = call;
  // Computing a schema's comparison keys costs more than the rest of its registration.
  if (state.versions(subject, true).length === 0) return undefined;
  const { schemaType, schema, parsed } = posted;
  const candidates = state
    .resembling(subject, [schema, parsed.sameness(), parsed.likeness(), posted.asSent.likeness()])
    .filter((each) => each.schemaType === schemaType && isWanted(each) && fits(posted, each));
  const same =
    candidates.findLast((each) => hashOf(each) === hashOf(posted)) ??
    candidates.findLast((each) => each.schema === schema || state.parsed(each).sameness() === parsed.sameness());
  const alike = candidates.at(-1);
  if (same !== undefined || alike === undefined) return same;
  // Versions without a timestamp were stored under older formatting rules, and must still be found.
  if (alike.ts === undefined) return alike;
  const action = `found version ${alike.version} by another spelling of its schema; Confluent's does not, unless both are normalized`;
  return refusesLikeConfluent(call, 'schema-in-other-spelling', action) ? undefined : alike;
}

function fits(posted: Posted, version: Version): boolean {
  // Classes that Avro generates contain the schemas that they refer to.
  if (posted.references.length > 0 && !isDeepStrictEqual(posted.references, version.references)) return false;
  const [asked, stored] = [posted, version].map((each) => propertyOf(each, VERSION_PROPERTY));
  if ((asked === undefined) === (stored === undefined)) return identityOf(posted) === identityOf(version);
  if (asked !== undefined && asked !== String(version.version)) return false;
  return identityOf(withVersion(posted, undefined)) === identityOf(withVersion(version, undefined));
}
