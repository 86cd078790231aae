/** What the registry knows: the result of the records in its topic, in their order. */
import { contextOf, DEFAULT_CONTEXT, fullSubject, inContext, splitSubject, withFullReferences } from './contexts.ts';
import { InvalidSchema, type ParsedSchema } from './formats/format.ts';
import { parseSchema, type Reference, type SchemaText } from './formats/parse-schema.ts';
import {
  guidOf,
  hashOf,
  SETTING_KINDS,
  storing,
  type Change,
  type Fields,
  type SchemaContent,
  type Version,
} from './records.ts';

/**
 * The schemas from before a reset are the soft-deleted versions of this subject in each context, each with its id as
 * its version. No list shows it.
 */
export const RETIRED = '_conclave_before_reset';

export function isRetired({ subject }: Pick<Version, 'subject'>): boolean {
  return splitSubject(subject).name === RETIRED;
}

/** A schema with its subject, in whose context its references are resolved. */
type PlacedSchema = SchemaContent & Pick<Version, 'subject'>;

interface Subject {
  /** The subject's versions, oldest first. */
  readonly versions: Version[];
  /** Versions by schema key. Keys need parsing, so a version is indexed only when the subject is searched. */
  readonly byKey: Index;
  readonly unkeyed: Set<Version>;
}

export class RegistryState {
  /** By subject, or by the name of a context. Null: the default context. */
  readonly settings = {
    CONFIG: new Map<string | null, Fields>(),
    MODE: new Map<string | null, Fields>(),
    CONTEXT: new Map<string | null, Fields>(),
  };
  /** Counts the changes. */
  revision = 0;
  /** By context: the highest id that was ever seen. */
  readonly #maxIds = new Map<string, number>();
  readonly #subjects = new Map<string, Subject>();
  readonly #byId = new Index();
  readonly #byGuid = new Index();
  readonly #byPlace = new Map<string, Version>();
  readonly #parsed = new WeakMap<Version, ParsedSchema>();

  apply(change: Change): void {
    this.revision += 1;
    if (change.keytype === 'SCHEMA') this.#put(change.subject, change.version, change.value);
    else if (change.keytype === 'DELETE_SUBJECT') {
      const ended = this.versions(change.subject).filter(({ version }) => version <= (change.value?.version ?? 0));
      for (const version of ended.reverse()) this.apply(storing({ ...version, deleted: true }));
    } else if (change.keytype === 'NOOP') return;
    else if (change.value === null) this.settings[change.keytype].delete(change.subject);
    else this.settings[change.keytype].set(change.subject, change.value);
  }

  #put(name: string, number: number, version: Version | null): void {
    const subject = this.#subjects.get(name) ?? { versions: [], byKey: new Index(), unkeyed: new Set() };
    const replaced = this.find({ subject: name, version: number });
    const at = subject.versions.findLastIndex((each) => each.version < number) + 1;
    subject.versions.splice(at, replaced === undefined ? 0 : 1, ...(version === null ? [] : [version]));
    if (subject.versions.length === 0) this.#subjects.delete(name);
    else this.#subjects.set(name, subject);
    if (replaced !== undefined) {
      for (const index of [this.#byId, this.#byGuid, subject.byKey, subject.unkeyed]) index.delete(replaced);
      this.#byPlace.delete(`${number} ${name}`);
    }
    if (version === null) return;
    const context = contextOf(name);
    this.#byPlace.set(`${number} ${name}`, version);
    this.#byId.add(version, [`${version.id}${context}`]);
    this.#byGuid.add(version, [guidOf(version), hashOf(version)]);
    subject.unkeyed.add(version);
    this.#maxIds.set(context, Math.max(this.maxIdOf(context), version.id));
  }

  maxIdOf(context: string): number {
    return this.#maxIds.get(context) ?? 0;
  }

  /** The contexts, sorted, with the default one first. */
  get contexts(): string[] {
    const stored = [...this.settings.CONTEXT.keys()].filter((context) => context !== null);
    return [...new Set([DEFAULT_CONTEXT, ...stored, ...this.subjects.map(contextOf)])].sort();
  }

  /** The contexts that have, or once had, a schema. */
  get contextsWithIds(): string[] {
    return [...this.#maxIds.keys()].sort();
  }

  /**
   * The subjects, sorted, with those of the default context first. Includes subjects whose versions are all
   * soft-deleted.
   */
  get subjects(): string[] {
    const all = [...this.#subjects.keys()].filter((subject) => !isRetired({ subject })).sort();
    const isDefault = (subject: string): boolean => contextOf(subject) === DEFAULT_CONTEXT;
    return [...all.filter(isDefault), ...all.filter((subject) => !isDefault(subject))];
  }

  /** The subject's versions, oldest first. */
  versions(subject: string, withDeleted = false): readonly Version[] {
    const all = this.#subjects.get(subject)?.versions ?? [];
    return withDeleted ? all : all.filter(({ deleted }) => !deleted);
  }

  latest(subject: string): Version | undefined {
    return this.versions(subject, true).findLast(({ deleted }) => !deleted);
  }

  /** Also finds a soft-deleted version. */
  find({ subject, version }: Omit<Reference, 'name'>): Version | undefined {
    return this.#byPlace.get(`${version} ${subject}`);
  }

  /** The versions with this id. A version from before a reset comes last. */
  withId(context: string, id: number): Version[] {
    return retiredLast(this.#byId.get(`${id}${context}`));
  }

  /** Also finds versions with this content hash, whose GUID may follow an earlier rule. */
  withGuid(guid: string): Version[] {
    return retiredLast(this.#byGuid.get(guid));
  }

  get retired(): Version[] {
    return this.contextsWithIds.flatMap((context) => this.versions(inContext(context, RETIRED), true));
  }

  /** The versions of a subject that have one of these texts, or keys of their format. The oldest is first. */
  resembling(name: string, keys: readonly string[]): Version[] {
    const subject = this.#subjects.get(name);
    if (subject === undefined) return [];
    for (const version of subject.unkeyed) subject.byKey.add(version, this.#keysOf(version));
    subject.unkeyed.clear();
    const found = keys.flatMap((key) => subject.byKey.get(key));
    return [...new Set(found)].sort((one, other) => one.version - other.version);
  }

  #keysOf(version: Version): string[] {
    try {
      const parsed = this.parsed(version);
      return [version.schema, parsed.sameness(), parsed.likeness(), parsed.formatted('resolved')];
    } catch (error) {
      if (error instanceof InvalidSchema) return [version.schema];
      throw error;
    }
  }

  /** The versions that refer to one of these. */
  referrers(targets: readonly Version[], withDeleted: boolean): Version[] {
    const wanted = new Set<Version | undefined>(targets);
    const refers = (each: Version): boolean => each.references.some((to) => wanted.has(this.#follow(each, to)));
    return [...this.#byPlace.values()].filter((each) => (withDeleted || !each.deleted) && refers(each));
  }

  /** Compares references by the schemas that they lead to, since those of a retired version have other subjects. */
  meansSame(first: PlacedSchema, second: PlacedSchema): boolean {
    const compared = new Map<PlacedSchema, PlacedSchema>();
    const isSame = (one: PlacedSchema | undefined, other: PlacedSchema | undefined): boolean => {
      if (one === undefined || other === undefined) return false;
      if (compared.get(one) === other) return true;
      compared.set(one, other);
      if (one.schemaType !== other.schemaType || one.references.length !== other.references.length) return false;
      if (hashOf({ ...one, references: [] }) !== hashOf({ ...other, references: [] })) return false;
      return one.references.every((reference) => {
        const twin = other.references.find(({ name }) => name === reference.name);
        return twin !== undefined && isSame(this.#follow(one, reference), this.#follow(other, twin));
      });
    };
    return isSame(first, second);
  }

  #follow(from: PlacedSchema, { subject, version }: Reference): Version | undefined {
    return this.find({ subject: fullSubject(subject, from.subject), version });
  }

  /** `subject`: its references are in that context. Throws `InvalidSchema`. */
  parse(text: SchemaText, subject: string): ParsedSchema {
    return parseSchema(withFullReferences(text, subject), (reference) => {
      const found = this.find(reference);
      return found && withFullReferences(found, found.subject);
    });
  }

  parsed(version: Version): ParsedSchema {
    return this.#parsed.getOrInsertComputed(version, () => this.parse(version, version.subject));
  }

  /** The records that would recreate the current subjects and settings. */
  describe(): Change[] {
    const settings = SETTING_KINDS.flatMap((keytype) =>
      Array.from(this.settings[keytype], ([subject, value]) => ({ keytype, subject, value })),
    );
    return [...[...this.#byPlace.values()].filter((each) => !isRetired(each)).map(storing), ...settings];
  }

  /** Forgets all subjects and settings. Each id keeps its schema, since clients have cached it. */
  retire(): void {
    const active = [...this.#byPlace.values()].filter((each) => !isRetired(each));
    const retired = active.map((each): Version => {
      const references = each.references.map((reference) => {
        const { subject = each.subject, id = 0 } = this.#follow(each, reference) ?? {};
        const prefix = contextOf(subject) === contextOf(each.subject) ? '' : `:${contextOf(subject)}:`;
        return { name: reference.name, subject: prefix + RETIRED, version: id };
      });
      // The schema's former references may soon resolve to other schemas, so it gives up the GUID derived from them.
      const guid = references.length === 0 ? each.guid : undefined;
      return {
        ...each,
        subject: fullSubject(RETIRED, each.subject),
        version: each.id,
        deleted: true,
        references,
        guid,
      };
    });
    for (const { subject, version } of active.toReversed()) this.#put(subject, version, null);
    for (const version of retired) this.apply(storing(version));
    for (const settings of Object.values(this.settings)) settings.clear();
    this.revision += 1;
  }
}

function retiredLast(versions: Version[]): Version[] {
  return versions.sort((one, other) => Number(isRetired(one)) - Number(isRetired(other)));
}

/** A version may have several keys. */
class Index {
  readonly #versions = new Map<string, Set<Version>>();
  readonly #keys = new Map<Version, readonly string[]>();

  add(version: Version, keys: readonly string[]): void {
    this.#keys.set(version, keys);
    for (const key of keys) this.#versions.set(key, (this.#versions.get(key) ?? new Set<Version>()).add(version));
  }

  delete(version: Version): void {
    for (const key of this.#keys.get(version) ?? []) {
      this.#versions.get(key)?.delete(version);
      if (this.#versions.get(key)?.size === 0) this.#versions.delete(key);
    }
    this.#keys.delete(version);
  }

  get(key: string): Version[] {
    return [...(this.#versions.get(key) ?? [])];
  }
}
