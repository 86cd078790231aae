/** Finds the changes between two Protobuf files that Confluent counts as incompatible. */
import { Undecidable, type Incompatibility } from '../format.ts';
import { MAX_COMPARISONS } from '../limits.ts';
import type { LinkedFile } from './link.ts';
import { SCALARS } from './scalars.ts';
import { findMapFields, type LinkedField, type MessageType } from './types.ts';

interface Pair<Side> {
  readonly reader: Side;
  readonly writer: Side;
}

type Report = (errorType: string, description: string) => void;

interface Task extends Pair<MessageType> {
  /** The field of the file itself through which this imported message is reached. */
  readonly reachedBy: string | undefined;
}

interface Context {
  readonly report: Report;
  /** Compares two messages later, once. Types can refer to each other in cycles, and in chains of any length. */
  readonly enqueue: (messages: Pair<MessageType>, field?: string) => void;
}

export function findIncompatibilities(reader: LinkedFile, writer: LinkedFile): Incompatibility[] {
  const found: Incompatibility[] = [];
  const report: Report = (errorType, description) => found.push({ errorType, description });
  const tasks: Task[] = [];
  const seen = new Map<MessageType, Set<MessageType>>();
  const contextOf = (reachedBy?: string): Context => ({
    report,
    enqueue: (pair, field) => {
      const partners = seen.get(pair.reader) ?? new Set();
      if (partners.has(pair.writer)) return;
      seen.set(pair.reader, partners.add(pair.writer));
      tasks.push({ ...pair, reachedBy: pair.reader.file === reader.file ? undefined : (reachedBy ?? field) });
    },
  });
  if (reader.file.package !== writer.file.package) {
    const packages = `'${reader.file.package}' in the reader, but '${writer.file.package}' in the writer`;
    report('PACKAGE_CHANGED', `The package is ${packages}.`);
  }
  compareDeclared({ reader: reader.messages, writer: writer.messages }, contextOf());
  let comparisons = 0;
  const blamed = new Set<string>();
  for (const task of tasks) {
    comparisons += 1 + task.reader.byNumber.size + task.writer.byNumber.size + task.writer.nested.length;
    if (comparisons > MAX_COMPARISONS)
      throw new Undecidable(`the schemas need more than ${MAX_COMPARISONS} comparisons`);
    const before = found.length;
    compareMessages(task, contextOf(task.reachedBy));
    if (found.length > before && task.reachedBy !== undefined) blamed.add(task.reachedBy);
  }
  for (const field of blamed) report('FIELD_NAMED_TYPE_CHANGED', `The imported type of ${field} is incompatible.`);
  return found;
}

function compareDeclared(messages: Pair<readonly MessageType[]>, context: Context): void {
  const readers = new Map(messages.reader.map((type) => [type.declaration.name, type]));
  for (const writer of messages.writer.filter((type) => !type.isMapEntry && type.declaration.isImplied !== true)) {
    const reader = readers.get(writer.declaration.name);
    if (reader !== undefined) context.enqueue({ reader, writer });
    else context.report('MESSAGE_REMOVED', `The reader lacks the writer's message ${writer.fullName}.`);
  }
}

/** Confluent compares neither extensions nor groups. */
function isCompared({ declaration }: LinkedField): boolean {
  return declaration.extendee === undefined && declaration.isGroup !== true;
}

function fieldsOf(type: MessageType): LinkedField[] {
  return [...type.byNumber.values()].filter(isCompared);
}

function findPartner(type: MessageType, { declaration }: LinkedField): LinkedField | undefined {
  const field = type.byNumber.get(declaration.number);
  return field !== undefined && isCompared(field) ? field : undefined;
}

function nameOf(owner: MessageType, { name, declaration }: LinkedField): string {
  return `the field ${owner.fullName}.${name} (number ${declaration.number})`;
}

function compareMessages({ reader, writer }: Pair<MessageType>, context: Context): void {
  compareOneofs({ reader, writer }, context.report);
  for (const field of fieldsOf(reader)) {
    const written = findPartner(writer, field);
    const place = nameOf(reader, field);
    if (written !== undefined) compareFields({ reader: field, writer: written }, place, context);
    else if (field.isRequired)
      context.report('REQUIRED_FIELD_ADDED', `The reader requires ${place}, which the writer lacks.`);
  }
  for (const field of fieldsOf(writer)) {
    if (!field.isRequired || findPartner(reader, field) !== undefined) continue;
    context.report('REQUIRED_FIELD_REMOVED', `The reader lacks ${nameOf(writer, field)}, which the writer requires.`);
  }
  compareDeclared({ reader: reader.nested, writer: writer.nested }, context);
}

function compareOneofs({ reader, writer }: Pair<MessageType>, report: Report): void {
  const names = new Set(reader.declaration.oneofs.map(({ name }) => name));
  for (const [oneof, members] of Map.groupBy(fieldsOf(reader), (field) => field.declaration.oneof)) {
    const written = members.flatMap((field) => findPartner(writer, field) ?? []);
    // The writer can set one field from each of these oneofs at the same time, and the reader would keep only the last.
    const sources = new Set(written.map((field) => field.declaration.oneof ?? field));
    if (oneof === undefined || sources.size < 2) continue;
    const moved = written.filter((field) => field.declaration.oneof === undefined).length;
    report(
      moved > 1 ? 'MULTIPLE_FIELDS_MOVED_TO_ONEOF' : 'FIELD_MOVED_TO_EXISTING_ONEOF',
      `The reader's oneof ${reader.fullName}.${oneof} has fields that the writer can set together.`,
    );
  }
  for (const [oneof, members] of Map.groupBy(fieldsOf(writer), (field) => field.declaration.oneof)) {
    const lost = members.filter((field) => findPartner(reader, field) === undefined);
    // A whole oneof may be removed, like any other field.
    if (oneof === undefined || (lost.length === members.length && !names.has(oneof))) continue;
    for (const field of lost) {
      report('ONEOF_FIELD_REMOVED', `The reader lacks ${nameOf(writer, field)} of the writer's oneof ${oneof}.`);
    }
  }
}

function kindOf(field: LinkedField): string {
  if (findMapFields(field) !== undefined) return 'map';
  if (field.type.kind !== 'message' && !field.isUnknown) return 'scalar';
  return field.isDelimited ? 'group' : 'message';
}

function familyOf({ type }: LinkedField): string {
  return SCALARS[type.kind === 'scalar' ? type.fullName : 'int32'].family;
}

function localNameOf({ fullName, file }: MessageType): string {
  return file.package === '' ? fullName : fullName.slice(file.package.length + 1);
}

function compareFields({ reader, writer }: Pair<LinkedField>, place: string, context: Context): void {
  const differ = (errorType: string, what: string, describe: (field: LinkedField) => string): void => {
    const sides = `${describe(reader)} in the reader, but ${describe(writer)} in the writer`;
    context.report(errorType, `The ${what} of ${place} is ${sides}.`);
  };
  const typeName = (field: LinkedField): string => (field.isUnknown ? field.declaration.type : field.type.fullName);
  const readerMap = findMapFields(reader);
  const writerMap = findMapFields(writer);
  if (kindOf(reader) !== kindOf(writer)) differ('FIELD_KIND_CHANGED', 'kind', kindOf);
  else if (readerMap !== undefined && writerMap !== undefined) {
    compareFields({ reader: readerMap.key, writer: writerMap.key }, `the key of ${place}`, context);
    compareFields({ reader: readerMap.value, writer: writerMap.value }, `the value of ${place}`, context);
  } else if (kindOf(reader) !== 'scalar') {
    if (!matchMessages({ reader, writer }, place, context)) differ('FIELD_NAMED_TYPE_CHANGED', 'type', typeName);
  } else if (familyOf(reader) !== familyOf(writer)) differ('FIELD_SCALAR_KIND_CHANGED', 'type', typeName);
  else if (familyOf(reader) !== 'bytes' && hasOtherLabel({ reader, writer })) {
    differ('FIELD_NUMERIC_LABEL_CHANGED', 'label', (field) => field.declaration.label);
  }
}

/** Returns whether the types have the same name. If one of them is unknown, the names count as they were written. */
function matchMessages({ reader, writer }: Pair<LinkedField>, place: string, context: Context): boolean {
  if (reader.type.kind !== 'message' || writer.type.kind !== 'message') {
    return reader.declaration.type === writer.declaration.type;
  }
  if (localNameOf(reader.type) !== localNameOf(writer.type)) return false;
  context.enqueue({ reader: reader.type, writer: writer.type }, place);
  return true;
}

/** Confluent compares only labels that are written out on both sides. */
function hasOtherLabel({ reader, writer }: Pair<LinkedField>): boolean {
  const labels = new Set([reader.declaration.label, writer.declaration.label]);
  return labels.size === 2 && !labels.has('');
}
