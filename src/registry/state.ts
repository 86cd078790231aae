/** What the registry knows: the result of the records in its topic, in their order. */
import type { ParsedSchema } from './formats/format.js';
import { parseSchema, type Reference, type SchemaText } from './formats/parse-schema.js';
import { guidOf, storing, type Change, type Members, type Version } from './records.js';

/**
 * The schemas from before a reset are the soft-deleted versions of this subject, each with its id as its version. No
 * list shows it.
 */
export const RETIRED = '_conclave_before_reset';

export class RegistryState {
  /** By subject. Null: the whole registry. */
  readonly settings = { CONFIG: new Map<string | null, Members>(), MODE: new Map<string | null, Members>() };
  /** Counts the changes. */
  revision = 0;
  /** The highest id that was ever seen. */
  maxId = 0;
  readonly #bySubject = new Index<string>();
  readonly #byId = new Index<number>();
  readonly #byGuid = new Index<string>();
  readonly #byKey = new Map<string, Version>();
  readonly #parsed = new WeakMap<Version, ParsedSchema>();

  apply(change: Change): void {
    this.revision += 1;
    if (change.keytype === 'SCHEMA') this.#put(change.subject, change.version, change.value);
    else if (change.keytype === 'DELETE_SUBJECT') {
      const ended = this.versions(change.subject).filter(({ version }) => version <= (change.value?.version ?? 0));
      for (const version of ended) this.apply(storing({ ...version, deleted: true }));
    } else if (change.keytype === 'NOOP') return;
    else if (change.value === null) this.settings[change.keytype].delete(change.subject);
    else this.settings[change.keytype].set(change.subject, change.value);
  }

  #put(subject: string, number: number, version: Version | null): void {
    const key = `${number} ${subject}`;
    const replaced = this.#byKey.get(key);
    if (replaced !== undefined) this.#index('delete', replaced);
    this.#byKey.delete(key);
    if (version === null) return;
    this.#byKey.set(key, version);
    this.#index('add', version);
    this.maxId = Math.max(this.maxId, version.id);
  }

  #index(action: 'add' | 'delete', version: Version): void {
    this.#bySubject[action](version.subject, version);
    this.#byId[action](version.id, version);
    this.#byGuid[action](guidOf(version), version);
  }

  /** Sorted. Includes those whose versions are all soft-deleted. */
  get subjects(): string[] {
    return [...this.#bySubject.keys()].filter((subject) => subject !== RETIRED).sort();
  }

  /** The oldest is first. */
  versions(subject: string, withDeleted = false): Version[] {
    const versions = this.#bySubject.get(subject).filter(({ deleted }) => withDeleted || !deleted);
    return versions.sort((one, other) => one.version - other.version);
  }

  /** Also finds a soft-deleted one. */
  find({ subject, version }: Omit<Reference, 'name'>): Version | undefined {
    return this.#byKey.get(`${version} ${subject}`);
  }

  /** The retired one is last. */
  withId(id: number): Version[] {
    return retiredLast(this.#byId.get(id));
  }

  withGuid(guid: string): Version[] {
    return retiredLast(this.#byGuid.get(guid));
  }

  /** The versions that refer to one of these, which belong to one subject. */
  referrers(targets: readonly Version[], withDeleted: boolean): Version[] {
    const numbers = new Set(targets.map(({ version }) => version));
    const isTarget = ({ subject, version }: Reference): boolean =>
      subject === targets[0]?.subject && numbers.has(version);
    return [...this.#byKey.values()].filter((each) => (withDeleted || !each.deleted) && each.references.some(isTarget));
  }

  /** Throws `InvalidSchema`. */
  parse(text: SchemaText): ParsedSchema {
    return parseSchema(text, (reference) => this.find(reference));
  }

  parsed(version: Version): ParsedSchema {
    const parsed = this.#parsed.get(version) ?? this.parse(version);
    this.#parsed.set(version, parsed);
    return parsed;
  }

  /** The records that make the present subjects and settings. */
  describe(): Change[] {
    const settings = (['CONFIG', 'MODE'] as const).flatMap((keytype) =>
      Array.from(this.settings[keytype], ([subject, value]) => ({ keytype, subject, value })),
    );
    return [...[...this.#byKey.values()].filter(({ subject }) => subject !== RETIRED).map(storing), ...settings];
  }

  /** Forgets all subjects and settings. Each id keeps its schema, since clients have cached it. */
  retire(): void {
    const retire = (reference: Reference): Reference => {
      return { name: reference.name, subject: RETIRED, version: this.find(reference)?.id ?? 0 };
    };
    const active = [...this.#byKey.values()].filter(({ subject }) => subject !== RETIRED);
    const retired = active.map((each) => {
      return { ...each, subject: RETIRED, version: each.id, deleted: true, references: each.references.map(retire) };
    });
    for (const { subject, version } of active) this.#put(subject, version, null);
    for (const version of retired) this.apply(storing(version));
    for (const settings of Object.values(this.settings)) settings.clear();
    this.revision += 1;
  }
}

function retiredLast(versions: Version[]): Version[] {
  return versions.sort((one, other) => Number(one.subject === RETIRED) - Number(other.subject === RETIRED));
}

class Index<Key> {
  readonly #versions = new Map<Key, Set<Version>>();

  add(key: Key, version: Version): void {
    this.#versions.set(key, (this.#versions.get(key) ?? new Set<Version>()).add(version));
  }

  delete(key: Key, version: Version): void {
    this.#versions.get(key)?.delete(version);
    if (this.#versions.get(key)?.size === 0) this.#versions.delete(key);
  }

  get(key: Key): Version[] {
    return [...(this.#versions.get(key) ?? [])];
  }

  keys(): Iterable<Key> {
    return this.#versions.keys();
  }
}
