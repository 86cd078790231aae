/** Turns the keywords of one schema into a rule, which removes the differences between the drafts. */
import type { Draft } from './keywords.ts';
import { forUnicodeMode } from './patterns.ts';
import { acceptsAll, BOUNDS, keyOf, WITH_NAMED_RULES, WITH_ONE_RULE, WITH_RULE_LIST } from './rule.ts';
import type { Named, Rule } from './rule.ts';

export interface Parts {
  readonly keywords: ReadonlyMap<string, unknown>;
  readonly draft: Draft;
  readonly path: string;
  /** A rule for each keyword that refers to another schema. */
  readonly references: readonly Rule[];
  /** `steps`: the path from this schema to the subschema. */
  readonly compile: (subschema: unknown, ...steps: string[]) => Rule;
}

/** The keywords of a rule while it is built. */
type Members = Map<string, unknown>;

export function toRule(parts: Parts): Rule {
  const { keywords, path, references } = parts;
  const members = readValues(keywords);
  addSubschemas(members, parts);
  const take = (keyword: string): unknown => {
    const value = members.get(keyword);
    members.delete(keyword);
    return value;
  };
  const choices = ['anyOf', 'oneOf'].filter((keyword) => members.has(keyword));
  const others = [
    ...references,
    ...((take('allOf') ?? []) as Rule[]),
    ...choices.map((keyword) => ({ path, [keyword]: take(keyword) })),
  ];
  if (others.length === 0) simplifyUnevaluated(members);
  const unevaluated = ['unevaluatedItems', 'unevaluatedProperties'].filter((keyword) => members.has(keyword));
  const outer = Object.fromEntries(unevaluated.map((keyword) => [keyword, take(keyword)]));
  const plain: Rule = { path, ...Object.fromEntries(members) };
  const allOf = acceptsAll(plain) && others.length > 0 ? others : [plain, ...others];
  const whole = allOf.length > 1 || unevaluated.length > 0 ? { allOf, ...outer } : allOf[0];
  return { ...whole, path, hasDefault: keywords.has('default') };
}

function readValues(keywords: Parts['keywords']): Members {
  const copied = [
    ...Object.values(BOUNDS).flat(),
    'multipleOf',
    'uniqueItems',
    'required',
    'dependentRequired',
    'enum',
  ];
  const members: Members = new Map([...keywords].filter(([keyword]) => copied.includes(keyword)));
  // oxlint-disable-next-line typescript/require-array-sort-compare -- types are strings
  if (keywords.has('type')) members.set('type', [...new Set([keywords.get('type')].flat())].sort());
  if (keywords.has('pattern')) members.set('pattern', forUnicodeMode(keywords.get('pattern') as string));
  if (keywords.has('const')) {
    const key = keyOf(keywords.get('const'));
    const allowed = (members.get('enum') ?? [keywords.get('const')]) as unknown[];
    members.set(
      'enum',
      allowed.filter((value) => keyOf(value) === key),
    );
  }
  if (keywords.has('contains')) members.set('minContains', members.get('minContains') ?? 1);
  else for (const keyword of ['minContains', 'maxContains']) members.delete(keyword);
  replaceExclusiveFlag(members, 'exclusiveMaximum', 'maximum');
  replaceExclusiveFlag(members, 'exclusiveMinimum', 'minimum');
  return members;
}

/** In draft 4, the exclusive keyword is a flag that changes the meaning of the inclusive one. */
function replaceExclusiveFlag(members: Members, exclusive: string, inclusive: string): void {
  const flag = members.get(exclusive);
  if (typeof flag === 'boolean') members.delete(exclusive);
  if (flag !== true || !members.has(inclusive)) return;
  members.set(exclusive, members.get(inclusive));
  members.delete(inclusive);
}

function addSubschemas(members: Members, { keywords, draft, compile }: Parts): void {
  const isTuple = draft < 2020 && Array.isArray(keywords.get('items'));
  const spellings: Named<string> = isTuple ? { prefixItems: 'items', items: 'additionalItems' } : {};
  const add = (names: readonly string[], read: (value: never, written: string) => unknown): void => {
    for (const name of names) {
      const written = spellings[name] ?? name;
      if (keywords.has(written)) members.set(name, read(keywords.get(written) as never, written));
    }
  };
  const readNamed = (entries: [string, unknown][], written: string): Named<Rule> => {
    const keyFor = written === 'patternProperties' ? forUnicodeMode : String;
    return Object.fromEntries(entries.map(([name, value]) => [keyFor(name), compile(value, written, name)]));
  };
  add(WITH_ONE_RULE, compile);
  add(WITH_RULE_LIST, (list: unknown[], written) => list.map((item, index) => compile(item, written, String(index))));
  add(WITH_NAMED_RULES, (named: object, written) => readNamed(Object.entries(named), written));
  // A definition is not part of the rule, but it must be valid, and its ids must be known.
  for (const written of ['definitions', '$defs']) readNamed(Object.entries(keywords.get(written) ?? {}), written);
  if (!keywords.has('dependencies')) return;
  const dependencies = Object.entries(keywords.get('dependencies') as object);
  members.set('dependentRequired', Object.fromEntries(dependencies.filter(([, value]) => Array.isArray(value))));
  members.set(
    'dependentSchemas',
    readNamed(
      dependencies.filter(([, value]) => !Array.isArray(value)),
      'dependencies',
    ),
  );
}

/** Where no other subschema can evaluate a member, these keywords mean the same as the older and simpler ones. */
function simplifyUnevaluated(members: Members): void {
  if (['if', 'dependentSchemas', 'contains'].some((keyword) => members.has(keyword))) return;
  for (const [keyword, simpler] of Object.entries({
    unevaluatedItems: 'items',
    unevaluatedProperties: 'additionalProperties',
  })) {
    if (members.has(keyword) && !members.has(simpler)) members.set(simpler, members.get(keyword));
    members.delete(keyword);
  }
}
