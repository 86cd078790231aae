/** Finds the changes that Confluent's registry forbids. It compares shapes of the same kind, keyword by keyword. */
import type { Incompatibility } from '../format.ts';
import { printJson } from '../json-text.ts';
import { MAX_FINDINGS } from '../limits.ts';
import { compareArrays, compareObjects } from './compare-members.ts';
import {
  compareBounds,
  compareEnums,
  compareNumbers,
  compareStrings,
  finding,
  type Findings,
} from './compare-values.ts';
import { Verdicts } from './pairs.ts';
import { isAnything, isCombination, type Shape } from './shape.ts';

const NONE: Findings = [];

export function findIncompatibilities(reader: Shape, writer: Shape): Incompatibility[] {
  return [...new Comparison().compare(writer, reader)];
}

class Comparison {
  readonly #verdicts = new Verdicts<Shape, Findings>(NONE);
  readonly #distinct = new Map<Shape, ReadonlyMap<string, Shape>>();

  spend(steps: number): void {
    this.#verdicts.spend(steps);
  }

  /** Only one `$ref` is followed on each side. Two that lead to another `$ref` pass, whatever their targets are. */
  compare(written: Shape, read: Shape): Findings {
    const writer = written.link?.target ?? written;
    const reader = read.link?.target ?? read;
    return this.#verdicts.check(writer, reader, () => {
      const findings = this.#fitsPart(writer, reader) ? [] : this.#compareKinds(writer, reader);
      return findings.length === 0 ? NONE : [...new Set(findings)].slice(0, MAX_FINDINGS);
    });
  }

  #fits(writer: Shape, reader: Shape): boolean {
    return this.compare(writer, reader) === NONE;
  }

  /** If only one side is a combination, an alternative of the reader may do, or a part of the writer's `allOf`. */
  #fitsPart(writer: Shape, reader: Shape): boolean {
    if (isCombination(writer) === isCombination(reader)) return false;
    const { parts = [], kind } = isCombination(reader) ? reader : writer;
    if (parts.length !== 1 && (kind === 'allOf') === isCombination(reader)) return false;
    return parts.some((part) => (isCombination(reader) ? this.#fits(writer, part) : this.#fits(part, reader)));
  }

  #compareKinds(writer: Shape, reader: Shape): Findings {
    if (isCombination(writer) && isCombination(reader)) return this.#compareCombinations(writer, reader);
    if (writer.kind === reader.kind) return this.#compareAlike(writer, reader);
    // Kafka Connect has written decimals both as strings and as numbers.
    if (writer.kind === 'false' || isAnything(reader) || (writer.isBytes === true && reader.isBytes === true))
      return [];
    return finding('TYPE_CHANGED', reader, `the writer has ${describe(writer)}, but the reader ${describe(reader)}`);
  }

  #compareAlike(writer: Shape, reader: Shape): Findings {
    const pair = { writer, reader, comparer: this };
    switch (reader.kind) {
      case 'string':
        return compareStrings(pair);
      case 'number':
        return compareNumbers(pair);
      case 'array':
        return [...compareArrays(pair), ...compareBounds('array', pair)];
      case 'object':
        return [...compareObjects(pair), ...compareBounds('object', pair)];
      case 'not':
        return this.#fits(reader.parts?.[0] ?? reader, writer.parts?.[0] ?? writer)
          ? []
          : finding('NOT_TYPE_EXTENDED', reader, 'the reader excludes more with not than the writer');
      default:
        return compareEnums(pair);
    }
  }

  #compareCombinations(writer: Shape, reader: Shape): Findings {
    if (!mayReplace(writer, reader))
      return finding(
        'COMBINED_TYPE_CHANGED',
        reader,
        `the reader has ${describe(reader)} in the place of the writer's ${describe(writer)}`,
      );
    const written = this.#partsOf(writer);
    const read = this.#partsOf(reader);
    const counts = `the reader combines ${read.size} schemas, and the writer ${written.size}`;
    const isShort = this.#countPartners(written, read) < Math.min(written.size, read.size);
    return [
      ...(written.size < read.size && reader.kind === 'allOf' ? finding('PRODUCT_TYPE_EXTENDED', reader, counts) : []),
      ...(written.size > read.size && writer.kind !== 'allOf' ? finding('SUM_TYPE_NARROWED', reader, counts) : []),
      ...(isShort
        ? finding(
            'COMBINED_TYPE_SUBSCHEMAS_CHANGED',
            reader,
            'a combined schema of the writer has no compatible one of its own in the reader',
          )
        : []),
    ];
  }

  /** The shape's parts, keyed by their text so that equal parts count once. */
  #partsOf(shape: Shape): ReadonlyMap<string, Shape> {
    const keyOf = ({ source, kind }: Shape): string => kind + printJson(new Map(source), { isSorted: true });
    return this.#distinct.getOrInsertComputed(shape, () => new Map(shape.parts?.map((part) => [keyOf(part), part])));
  }

  /** The size of the largest matching, by Kuhn's algorithm. Parts that kept their text are tried first. */
  #countPartners(written: ReadonlyMap<string, Shape>, read: ReadonlyMap<string, Shape>): number {
    const partners = new Map<Shape, Shape>();
    const free = new Set(read.values());
    const pair = (writer: Shape, reader: Shape): true => {
      partners.set(reader, writer);
      free.delete(reader);
      return true;
    };
    const place = (writer: Shape, tried: Set<Shape>): boolean => {
      this.spend(tried.size);
      for (const reader of free) if (this.#fits(writer, reader)) return pair(writer, reader);
      for (const [reader, rival] of partners) {
        if (!tried.has(reader) && this.#fits(writer, reader) && place(rival, tried.add(reader)))
          return pair(writer, reader);
      }
      return false;
    };
    const changed = [...written].filter(([key, writer]) => {
      const reader = read.get(key);
      return reader === undefined || !this.#fits(writer, reader) || !pair(writer, reader);
    });
    for (const [, writer] of changed) if (free.size > 0) place(writer, new Set());
    return partners.size;
  }
}

function mayReplace(writer: Shape, reader: Shape): boolean {
  if (writer.kind === reader.kind || reader.kind === 'anyOf') return true;
  const writesOne = writer.parts?.length === 1;
  const readsOne = reader.parts?.length === 1;
  return (writesOne && (readsOne || reader.kind === 'oneOf')) || (readsOne && writer.kind === 'allOf');
}

function describe(shape: Shape): string {
  if (shape.isImplied === true)
    return shape.kind === 'anyOf' ? 'a list of types' : `${shape.parts?.map(({ kind }) => kind).join(' with ')}`;
  if (isAnything(shape)) return 'any value';
  return shape.isInteger === true ? 'integer' : shape.kind;
}
