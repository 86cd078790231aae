/**
 * Compares the members of objects and arrays. A content model is open if it allows any undeclared member, closed if it
 * allows none, and partially open if they must fit a schema.
 */
import { finding, type Findings, type Pair } from './compare-values.ts';
import { toRegExp } from './patterns.ts';
import { isAnything, type Shape } from './shape.ts';

const quote = (name: string): string => JSON.stringify(name.slice(0, 100));

/** A property or a position, with the shape that each side declares for it. */
interface Member {
  readonly kind: 'PROPERTY' | 'ITEM';
  readonly name: string;
  readonly written: Shape | undefined;
  readonly read: Shape | undefined;
}

function labelOf({ kind, name }: Member): string {
  return kind === 'ITEM' ? `the item ${name}` : `the property ${quote(name)}`;
}

function isOpen({ additional, patternProperties, unevaluated }: Shape): boolean {
  return (
    additional === undefined &&
    (patternProperties?.size ?? 0) === 0 &&
    (unevaluated === undefined || isAnything(unevaluated))
  );
}

/** The shape for an undeclared member of a model that is not open. Undefined: the model counts as closed for it. */
function findCover(
  name: string,
  { patternProperties, additional, unevaluated }: Shape,
  { comparer }: Pair,
): Shape | undefined {
  comparer.spend((patternProperties?.size ?? 0) / 10);
  const matching = [...(patternProperties ?? [])].find(([pattern]) => toRegExp(pattern).test(name));
  if (matching !== undefined) return matching[1];
  const rest = additional ?? (unevaluated && !isAnything(unevaluated) ? unevaluated : undefined);
  return rest?.kind === 'false' ? undefined : rest;
}

function compareMember(member: Member, pair: Pair): Findings {
  const { written, read } = member;
  if (written === undefined) return read === undefined ? [] : compareAdded(member, read, pair);
  return read === undefined ? compareRemoved(member, written, pair) : pair.comparer.compare(written, read);
}

function compareAdded(member: Member, read: Shape, pair: Pair): Findings {
  const { writer, reader, comparer } = pair;
  const isRequired = reader.required?.has(member.name) === true;
  if (isOpen(writer)) {
    const required = read.hasDefault === true ? 'REQUIRED_PROPERTY_WITH_DEFAULT' : 'REQUIRED_PROPERTY';
    const what = member.kind === 'ITEM' ? 'ITEM' : isRequired ? required : 'OPTIONAL_PROPERTY';
    const text = `the reader adds ${labelOf(member)}, for which the writer's open content model allows any value`;
    return isAnything(read) ? [] : finding(`${what}_ADDED_TO_OPEN_CONTENT_MODEL`, reader, text);
  }
  const cover = findCover(member.name, writer, pair);
  const uncovered = cover === undefined ? [] : explainCover(member, comparer.compare(cover, read), reader);
  if (!isRequired || read.hasDefault === true) return uncovered;
  const text = `the reader requires ${labelOf(member)}, which the writer may leave out`;
  return [...uncovered, ...finding('REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL', reader, text)];
}

function compareRemoved(member: Member, written: Shape, pair: Pair): Findings {
  const { reader, comparer } = pair;
  if (isOpen(reader) || written.kind === 'false') return [];
  const cover = findCover(member.name, reader, pair);
  if (cover !== undefined) return explainCover(member, comparer.compare(written, cover), reader);
  const text = `the reader has a closed content model and lacks the writer's ${labelOf(member).replace('the ', '')}`;
  return finding(`${member.kind}_REMOVED_FROM_CLOSED_CONTENT_MODEL`, reader, text);
}

function explainCover(member: Member, inner: Findings, reader: Shape): Findings {
  if (inner.length === 0) return inner;
  const [change, side] = member.written === undefined ? ['ADDED', 'reader'] : ['REMOVED', 'writer'];
  const text = `only the ${side} declares ${labelOf(member)}, and the other's schema for undeclared members does not cover it`;
  return [...inner, ...finding(`${member.kind}_${change}_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL`, reader, text)];
}

function compareUndeclared(kind: 'ITEMS' | 'PROPERTIES', { writer, reader, comparer }: Pair): Findings {
  return (['additional', 'unevaluated'] as const).flatMap((keyword) => {
    const written = writer[keyword];
    const read = reader[keyword];
    if (read === undefined || written?.kind === 'false') return [];
    const isNew = written === undefined || (keyword === 'unevaluated' && isAnything(written) && !isAnything(read));
    if (written !== undefined && read.kind !== 'false' && !isNew) return comparer.compare(written, read);
    const errorType = `${keyword.toUpperCase()}_${kind}_${read.kind === 'false' ? 'REMOVED' : 'NARROWED'}`;
    return finding(errorType, reader, `the reader restricts undeclared ${kind.toLowerCase()} more than the writer`);
  });
}

export function compareArrays(pair: Pair): Findings {
  const { writer, reader } = pair;
  const written = writer.prefixItems ?? [];
  const read = reader.prefixItems ?? [];
  pair.comparer.spend((written.length + read.length) / 10);
  const positions = Array.from({ length: Math.max(written.length, read.length) }, (_, index) =>
    compareMember({ kind: 'ITEM', name: String(index), written: written[index], read: read[index] }, pair),
  );
  const isNewlyUnique = reader.uniqueItems === true && writer.uniqueItems !== true;
  const unique = isNewlyUnique ? finding('UNIQUE_ITEMS_ADDED', reader, 'only the reader demands unique items') : [];
  return [...compareItems(pair), ...positions.flat(), ...compareUndeclared('ITEMS', pair), ...unique];
}

function compareItems({ writer, reader, comparer }: Pair): Findings {
  if (reader.items === undefined) return [];
  if (writer.items !== undefined) return comparer.compare(writer.items, reader.items);
  return finding('SCHEMA_ADDED', reader, 'the reader has a schema for the items, unlike the writer');
}

export function compareObjects(pair: Pair): Findings {
  const { writer, reader, comparer } = pair;
  const names = new Set([...(writer.properties?.keys() ?? []), ...(reader.properties?.keys() ?? [])]);
  comparer.spend(names.size / 10);
  const findings: Findings[] = [];
  for (const name of names) {
    const member = {
      kind: 'PROPERTY' as const,
      name,
      written: writer.properties?.get(name),
      read: reader.properties?.get(name),
    };
    findings.push(compareRequired(member, pair), compareMember(member, pair));
  }
  return [...findings.flat(), ...compareDependencies(pair), ...compareUndeclared('PROPERTIES', pair)];
}

/** `required` counts only for a property that both sides declare, and the reader is trusted to fill in a default. */
function compareRequired(member: Member, { writer, reader }: Pair): Findings {
  const { name, written, read } = member;
  if (written === undefined || read === undefined || read.hasDefault === true) return [];
  if (reader.required?.has(name) !== true || writer.required?.has(name) === true) return [];
  return finding(
    'REQUIRED_ATTRIBUTE_ADDED',
    reader,
    `the reader requires ${labelOf(member)}, which the writer may leave out`,
  );
}

function compareDependencies({ writer, reader, comparer }: Pair): Findings {
  const lists = [...(reader.dependentRequired ?? [])].flatMap(([name, list]) => {
    const written = new Set(writer.dependentRequired?.get(name));
    const needed = new Set(list);
    comparer.spend(1 + (written.size + needed.size) / 10);
    const added = list.find((other) => !written.has(other));
    if (added === undefined) return [];
    const change = written.isSubsetOf(needed) ? 'EXTENDED' : 'CHANGED';
    const text = `only the reader requires ${quote(added)} together with ${quote(name)}`;
    return finding(`DEPENDENCY_ARRAY_${written.size === 0 ? 'ADDED' : change}`, reader, text);
  });
  const schemas = [...(reader.dependentSchemas ?? [])].flatMap(([name, read]) => {
    const written = writer.dependentSchemas?.get(name);
    if (written !== undefined) return comparer.compare(written, read);
    comparer.spend(1);
    return finding('DEPENDENCY_SCHEMA_ADDED', reader, `only the reader has a schema that depends on ${quote(name)}`);
  });
  return [...lists, ...schemas];
}
