/**
 * The metadata and the rules that come with a schema. Clients act on them. The registry merges them with the settings
 * of a subject, and counts them as a part of the schema's identity.
 */
import { isObject } from '../../base/input/objects.ts';

export type Fields = Readonly<Record<string, unknown>>;

export interface Contract {
  readonly metadata?: Fields | undefined;
  readonly ruleSet?: Fields | undefined;
}

/** This metadata property holds the version number, which makes an earlier schema count as a new one. */
export const VERSION_PROPERTY = 'confluent:version';

const WHEN_USED = ['WRITE', 'READ', 'WRITEREAD'];
const RULE_MODES = {
  migrationRules: ['UPGRADE', 'DOWNGRADE', 'UPDOWN'],
  domainRules: WHEN_USED,
  encodingRules: WHEN_USED,
};
const RULE_NAME = /^[\p{L}_][\p{L}\p{Nd}_-]{0,255}$/u;

const fieldsOf = (given: unknown): Fields => (isObject(given) ? given : {});
const itemsOf = (given: unknown): readonly unknown[] => (Array.isArray(given) ? given : []);
const textOf = (given: unknown): string => (typeof given === 'string' ? given : JSON.stringify(given ?? null));
const sortedTexts = (given: unknown): string[] => [...new Set(itemsOf(given).map(textOf))].sort();
const sortedEntries = (given: unknown): [string, unknown][] =>
  Object.entries(fieldsOf(given)).sort(([one], [other]) => (one < other ? -1 : 1));

export function propertyOf({ metadata }: Contract, name: string): string | undefined {
  const properties = fieldsOf(metadata?.['properties']);
  return Object.hasOwn(properties, name) ? textOf(properties[name]) : undefined;
}

/** Undefined removes the property. */
export function withVersion(contract: Contract, version: number | undefined): Contract {
  const { [VERSION_PROPERTY]: _, ...others } = fieldsOf(contract.metadata?.['properties']);
  const properties = version === undefined ? others : { ...others, [VERSION_PROPERTY]: String(version) };
  return { ruleSet: contract.ruleSet, metadata: mergeMetadata([{ ...contract.metadata, properties }]) };
}

/** Later values win. The result is sorted, contains only strings, and omits empty parts. */
export function mergeMetadata(given: readonly unknown[]): Fields | undefined {
  const all = given.filter(isObject);
  const entries = (name: string): [string, unknown][] =>
    sortedEntries(Object.fromEntries(all.flatMap((each) => Object.entries(fieldsOf(each[name])))));
  const merged = {
    tags: Object.fromEntries(entries('tags').map(([path, tags]) => [path, sortedTexts(tags)])),
    properties: Object.fromEntries(entries('properties').map(([name, value]) => [name, textOf(value)])),
    sensitive: sortedTexts(all.flatMap((each) => itemsOf(each['sensitive']))),
  };
  const filled = Object.entries(merged).filter(([, part]) => Object.keys(part).length > 0);
  return all.length === 0 ? undefined : Object.fromEntries(filled);
}

/** A later rule replaces an earlier one of its name. */
export function mergeRuleSets(given: readonly unknown[]): Fields | undefined {
  const all = given.filter(isObject);
  if (all.length <= 1) return all[0];
  const lists = Object.keys(RULE_MODES).map((list) => {
    const rules = all.map((each) => rulesIn(each, list));
    const merged = rules.reduce((earlier, later) => {
      const names = new Set(later.map(({ name }) => name));
      return [...earlier.filter(({ name }) => !names.has(name)), ...later];
    });
    return [list, merged.length === 0 ? undefined : merged] as const;
  });
  return { ...Object.fromEntries(lists), enableAt: all.findLast(({ enableAt }) => enableAt)?.['enableAt'] };
}

function rulesIn(ruleSet: Fields | undefined, list: string): Fields[] {
  return itemsOf(ruleSet?.[list]).map(fieldsOf);
}

export function rulesOf({ ruleSet }: Contract): Fields[] {
  return Object.keys(RULE_MODES).flatMap((list) => rulesIn(ruleSet, list));
}

/** The part of a contract that goes into a GUID, in hashing order. Equal contracts give equal strings. */
export function identityOf(contract: Contract): string {
  const { metadata, ruleSet } = contract;
  const pairs = (given: unknown): string[] => sortedEntries(given).flatMap(([name, value]) => [name, textOf(value)]);
  const ofMetadata = [
    ...sortedEntries(metadata?.['tags']).flatMap(([path, tags]) => [path, ...sortedTexts(tags)]),
    ...pairs(metadata?.['properties']),
    ...sortedTexts(metadata?.['sensitive']),
  ];
  const ofRules = rulesOf(contract).flatMap((rule) => [
    rule['name'],
    rule['doc'],
    rule['kind'] ?? 'TRANSFORM',
    rule['mode'] ?? 'WRITEREAD',
    rule['type'],
    ...sortedTexts(rule['tags']),
    ...pairs(rule['params']),
    rule['expr'],
    rule['onSuccess'],
    rule['onFailure'],
    rule['disabled'] === true ? '\x01' : '',
  ]);
  const part = (isGiven: unknown, texts: readonly unknown[]): string =>
    isGiven ? `\x01${texts.map((each) => textOf(each ?? '')).join('')}` : '';
  return part(metadata, ofMetadata) + part(ruleSet, [...ofRules, ruleSet?.['enableAt']]);
}

/** Null: all rules are valid. */
export function findInvalidRule(ruleSet: Fields | undefined): string | null {
  const names = new Set<unknown>();
  for (const [list, modes] of Object.entries(RULE_MODES)) {
    for (const rule of rulesIn(ruleSet, list)) {
      const problem = names.has(rule['name']) ? 'has the same name as another rule' : problemOf(rule, modes);
      if (problem !== null) return `the rule ${JSON.stringify(rule['name'] ?? null)} of ${list} ${problem}`;
      names.add(rule['name']);
    }
  }
  return null;
}

function problemOf({ name, type, mode: given, onSuccess, onFailure }: Fields, modes: readonly string[]): string | null {
  const mode = textOf(given ?? 'WRITEREAD');
  if (typeof name !== 'string' || !RULE_NAME.test(name)) return 'needs a name of letters, digits, _ and -';
  if (typeof type !== 'string') return 'needs a type';
  if (!modes.includes(mode)) return `needs one of the modes ${modes.join(', ')}`;
  const hasTwoActions = [onSuccess, onFailure].some((action) => textOf(action).includes(','));
  return hasTwoActions && mode !== modes.at(-1) ? 'has two actions, but only one direction' : null;
}
