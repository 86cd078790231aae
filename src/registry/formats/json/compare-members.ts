/**
 * Compares the members of objects and arrays. A content model is open if it allows any undeclared member, closed if it
 * allows none, and partially open if they must fit a schema.
 */
import { finding, ifIncompatible, undecided, type Findings, type Pair } from './findings.js';
import { acceptsAll, acceptsNothing, ANYTHING, own, unwrap, type Rule } from './rule.js';

const isOpen = (rule: Rule): boolean => acceptsAll(unwrap(rule));
const isClosed = (rule: Rule): boolean => acceptsNothing(unwrap(rule));
const quote = (name: string): string => JSON.stringify(name.slice(0, 100));

/** A property or a position, with the rule that each side has for it. */
interface Member {
  readonly kind: 'PROPERTY' | 'ITEM';
  readonly label: string;
  readonly declaredBy: 'writer' | 'reader' | 'both';
  readonly written: Rule;
  readonly read: Rule;
  /** What Confluent calls it if the reader adds it to an open model. */
  readonly addedAs: string;
}

function compareMember(
  { kind, label, declaredBy, written, read, addedAs }: Member,
  { reader, comparer }: Pair,
): Findings {
  const inner = comparer.compare(written, read);
  if (declaredBy === 'both') return inner;
  return ifIncompatible(inner, () => {
    if (declaredBy === 'reader' && isOpen(written)) {
      const text = `the reader adds ${label}, for which the writer's open content model allows any value`;
      return finding(`${addedAs}_ADDED_TO_OPEN_CONTENT_MODEL`, reader, text);
    }
    if (declaredBy === 'writer' && isClosed(read)) {
      const text = `the reader has a closed content model and lacks the writer's ${label.replace('the ', '')}`;
      return finding(`${kind}_REMOVED_FROM_CLOSED_CONTENT_MODEL`, reader, text);
    }
    const change = declaredBy === 'reader' ? 'ADDED' : 'REMOVED';
    const text = `only the ${declaredBy} declares ${label}, and the other's schema for undeclared members does not cover it`;
    return [...finding(`${kind}_${change}_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL`, reader, text), ...inner];
  });
}

function sideOf(isInWriter: boolean, isInReader: boolean): Member['declaredBy'] {
  if (isInWriter) return isInReader ? 'both' : 'writer';
  return 'reader';
}

function compareUndeclared(kind: 'ITEMS' | 'PROPERTIES', written: Rule, read: Rule, pair: Pair): Findings {
  const inner = pair.comparer.compare(written, read);
  if (!isClosed(read) && !isOpen(written)) return inner;
  const errorType = `ADDITIONAL_${kind}_${isClosed(read) ? 'REMOVED' : 'NARROWED'}`;
  const text = `the reader allows fewer undeclared ${kind.toLowerCase()} than the writer`;
  return ifIncompatible(inner, () => finding(errorType, pair.reader, text));
}

function compareItems({ writer, reader, comparer }: Pair): Findings {
  const inner = comparer.compare(writer.items ?? ANYTHING, reader.items ?? ANYTHING);
  const explain = (): Findings => finding('SCHEMA_ADDED', reader, 'the reader restricts the items, unlike the writer');
  return writer.items === undefined ? ifIncompatible(inner, explain) : inner;
}

export function compareArrays(pair: Pair): Findings {
  const { writer, reader } = pair;
  const { prefixItems: writtenItems = [], items: writtenRest = ANYTHING } = writer;
  const { prefixItems: readItems = [], items: readRest = ANYTHING } = reader;
  const positions = Array.from({ length: Math.max(writtenItems.length, readItems.length) }, (_, index) => {
    const declaredBy = sideOf(index < writtenItems.length, index < readItems.length);
    const rules = { written: writtenItems[index] ?? writtenRest, read: readItems[index] ?? readRest };
    return compareMember({ kind: 'ITEM', addedAs: 'ITEM', label: `the item ${index}`, declaredBy, ...rules }, pair);
  });
  const rest = positions.length > 0 ? compareUndeclared('ITEMS', writtenRest, readRest, pair) : compareItems(pair);
  const isNewlyUnique = reader.uniqueItems === true && writer.uniqueItems !== true;
  const unique = isNewlyUnique ? finding('UNIQUE_ITEMS_ADDED', reader, 'only the reader demands unique items') : [];
  return [...positions.flat(), ...rest, ...unique];
}

export function compareObjects(pair: Pair): Findings {
  const { writer, reader, comparer } = pair;
  const required = new Set(reader.required);
  const alwaysWritten = new Set(writer.required);
  const names = new Set([...Object.keys(reader.properties ?? {}), ...Object.keys(writer.properties ?? {})]);
  comparer.spend((required.size + alwaysWritten.size) / 10);
  const ofProperties = [...new Set([...names, ...required])].flatMap((name) => {
    const ofValue = names.has(name) ? compareProperty(name, required.has(name), pair) : [];
    const ofPresence = required.has(name) && !alwaysWritten.has(name) ? compareRequired(name, pair) : [];
    // A required property that is added to an open model can get the same error type for both reasons.
    return [...ofValue, ...ofPresence.filter(({ errorType }) => errorType !== ofValue[0]?.errorType)];
  });
  return [...ofProperties, ...compareOtherProperties(pair), ...compareDependencies(pair)];
}

/** All rules that the value of a property must fit. */
function rulesFor(name: string, object: Rule, { comparer }: Pair): Rule[] {
  const patterns = Object.entries(object.patternProperties ?? {});
  comparer.spend(patterns.length / 10);
  const matching = patterns.filter(([pattern]) => new RegExp(pattern, 'u').test(name)).map(([, rule]) => rule);
  const rules = [own(object.properties, name) ?? [], matching].flat();
  return rules.length > 0 ? rules : [object.additionalProperties ?? ANYTHING];
}

function compareProperty(name: string, isRequired: boolean, pair: Pair): Findings {
  const declared = own(pair.reader.properties, name);
  const requiredAs = declared?.hasDefault === true ? 'REQUIRED_PROPERTY_WITH_DEFAULT' : 'REQUIRED_PROPERTY';
  const member = {
    kind: 'PROPERTY' as const,
    label: `the property ${quote(name)}`,
    declaredBy: sideOf(own(pair.writer.properties, name) !== undefined, declared !== undefined),
    addedAs: isRequired ? requiredAs : 'OPTIONAL_PROPERTY',
  };
  const writtenRules = rulesFor(name, pair.writer, pair);
  return rulesFor(name, pair.reader, pair).flatMap((read) => {
    const attempts = writtenRules.map((written) => compareMember({ ...member, written, read }, pair));
    return attempts.find((findings) => findings.length === 0) ?? attempts.flat();
  });
}

/** `name`: a property that only the reader requires. */
function compareRequired(name: string, pair: Pair): Findings {
  const { writer, reader } = pair;
  const declared = own(reader.properties, name);
  // Confluent trusts the reader to fill in the default.
  if (declared?.hasDefault === true) return [];
  const text = `the reader requires the property ${quote(name)}, which the writer may leave out`;
  const isNew = declared !== undefined && own(writer.properties, name) === undefined;
  if (!isNew) return finding('REQUIRED_ATTRIBUTE_ADDED', reader, text);
  const model = rulesFor(name, writer, pair).every(isOpen) ? 'OPEN' : 'UNOPEN';
  return finding(`REQUIRED_PROPERTY_ADDED_TO_${model}_CONTENT_MODEL`, reader, text);
}

/** The properties that neither side declares. Which names two different patterns share is not known. */
function compareOtherProperties(pair: Pair): Findings {
  const { writer, reader, comparer } = pair;
  const { patternProperties: writtenPatterns = {}, additionalProperties: writtenRest = ANYTHING } = writer;
  const { patternProperties: readPatterns = {}, additionalProperties: readRest = ANYTHING } = reader;
  const demand = (written: Rule, read: Rule): Findings =>
    comparer.compare(written, read).length === 0 ? [] : undecided(reader, 'patternProperties');
  const ofReader = Object.entries(readPatterns).flatMap(([pattern, read]) => {
    const written = own(writtenPatterns, pattern);
    if (written !== undefined) return comparer.compare(written, read);
    return [writtenRest, ...Object.values(writtenPatterns)].flatMap((candidate) => demand(candidate, read));
  });
  const dropped = Object.entries(writtenPatterns).filter(([pattern]) => own(readPatterns, pattern) === undefined);
  const ofWriter = dropped.flatMap(([, written]) => demand(written, readRest));
  return [...ofReader, ...ofWriter, ...compareUndeclared('PROPERTIES', writtenRest, readRest, pair)];
}

function compareDependencies({ writer, reader, comparer }: Pair): Findings {
  const lists = Object.entries(reader.dependentRequired ?? {}).flatMap(([name, list]) => {
    const [written, needed] = [new Set(own(writer.dependentRequired, name)), new Set(list)];
    comparer.spend(1 + (written.size + needed.size) / 10);
    const added = list.find((other) => !written.has(other));
    if (added === undefined) return [];
    const change = [...written].every((other) => needed.has(other)) ? 'EXTENDED' : 'CHANGED';
    const text = `only the reader requires ${quote(added)} together with ${quote(name)}`;
    return finding(`DEPENDENCY_ARRAY_${written.size === 0 ? 'ADDED' : change}`, reader, text);
  });
  const schemas = Object.entries(reader.dependentSchemas ?? {}).flatMap(([name, read]) => {
    const written = own(writer.dependentSchemas, name);
    if (written !== undefined) return comparer.compare(written, read);
    comparer.spend(1);
    return finding('DEPENDENCY_SCHEMA_ADDED', reader, `only the reader has a schema that depends on ${quote(name)}`);
  });
  return [...lists, ...schemas];
}
