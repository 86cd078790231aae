/**
 * Proves that a reader accepts every value that a writer accepts, so that a change which Confluent's registry forbids
 * is harmless. False means that it is not proven. As in Confluent, `oneOf` counts as `anyOf`, and a default replaces a
 * value.
 */
import { isMultiple } from './compare-values.ts';
import { Verdicts } from './pairs.ts';
import { acceptsAll, acceptsNothing, ANYTHING, BOUNDS, keyOf, own, unwrap, type Rule } from './rule.ts';
import { Sameness } from './sameness.ts';

const ALL_TYPES = ['null', 'boolean', 'object', 'array', 'number', 'string'];

export function isIncluded(writer: Rule, reader: Rule): boolean {
  return new Inclusion().holds(writer, reader);
}

class Inclusion {
  readonly #verdicts = new Verdicts<Rule, boolean>(true);
  readonly #sameness = new Sameness(() => this.#verdicts.spend(1));

  holds(written = ANYTHING, read = ANYTHING): boolean {
    const writer = unwrap(written);
    const reader = unwrap(read);
    if (acceptsAll(reader) || acceptsNothing(writer)) return true;
    return this.#verdicts.check(
      writer,
      reader,
      () => this.#sameness.isSame(writer, reader) || this.#takeApart(writer, reader),
    );
  }

  #takeApart(writer: Rule, reader: Rule): boolean {
    if ((reader.unevaluatedProperties ?? reader.unevaluatedItems) !== undefined) return false;
    // Subschemas in a list mostly keep their positions. Trying those first avoids comparing every pair.
    if (reader.allOf !== undefined)
      return reader.allOf.every(
        (part, at) => this.holds(writer.allOf?.[at] ?? writer, part) || this.holds(writer, part),
      );
    const choices = branchesOf(reader);
    const branches = branchesOf(writer) ?? (choices && splitTypes(writer));
    if (writer.anyOf !== undefined && reader.oneOf !== undefined) return false;
    if (branches !== undefined)
      return branches.every((branch, at) => this.holds(branch, choices?.[at] ?? reader) || this.holds(branch, reader));
    return this.#tryParts(writer, reader);
  }

  /** It is enough that one part of the writer fits, or that one branch of the reader does. */
  #tryParts(writer: Rule, reader: Rule): boolean {
    const choices = branchesOf(reader) ?? [];
    const parts = writer.allOf ?? [];
    if (choices.length + parts.length === 0) return this.#values(writer, reader);
    return choices.some((choice) => this.holds(writer, choice)) || parts.some((part) => this.holds(part, reader));
  }

  #values(writer: Rule, reader: Rule): boolean {
    this.#verdicts.spend((writer.enum?.length ?? 0) / 10);
    const types = typesOf(writer);
    const ofType = (type: string): boolean => {
      if (type === 'array') return this.#array(writer, reader);
      if (type === 'object') return this.#object(writer, reader);
      return type === 'string'
        ? fitsString(writer, reader)
        : !['number', 'integer'].includes(type) || fitsNumber(writer, reader);
    };
    return (
      types.every((type) => allows(reader.type ?? ALL_TYPES, type) && ofType(type)) &&
      this.#listed(writer, reader) &&
      (reader.not === undefined || (writer.not !== undefined && this.holds(reader.not, writer.not))) &&
      this.#keeps(['if', 'then', 'else'], writer, reader)
    );
  }

  #listed(writer: Rule, reader: Rule): boolean {
    if (reader.enum === undefined || writer.enum === undefined) return reader.enum === undefined;
    const written = writer.enum.map(keyOf);
    const allowed = new Set(reader.enum.map(keyOf));
    this.#verdicts.spend([...written, ...allowed].reduce((steps, key) => steps + 0.1 + key.length / 100, 0));
    return written.every((key) => allowed.has(key));
  }

  /** For keywords whose changes are not understood. The reader may drop them, or keep them as they are. */
  #keeps(
    keywords: readonly ('if' | 'then' | 'else' | 'contains' | 'propertyNames')[],
    writer: Rule,
    reader: Rule,
  ): boolean {
    return keywords.every((keyword) => {
      const written = writer[keyword];
      const read = reader[keyword];
      return read === undefined || (written !== undefined && this.#sameness.isSame(written, read));
    });
  }

  #array(writer: Rule, reader: Rule): boolean {
    const written = writer.prefixItems ?? [];
    const read = reader.prefixItems ?? [];
    const positions = Array.from({ length: Math.max(written.length, read.length) + 1 }, (_, at) => at);
    this.#verdicts.spend(positions.length / 10);
    return (
      fitsBounds('array', writer, reader) &&
      (reader.uniqueItems !== true || writer.uniqueItems === true) &&
      this.#keeps(['contains'], writer, reader) &&
      positions.every((at) => this.holds(written[at] ?? writer.items, read[at] ?? reader.items))
    );
  }

  #object(writer: Rule, reader: Rule): boolean {
    const names = Object.keys({ ...reader.properties, ...writer.properties });
    const hasDefault = (name: string): boolean => own(reader.properties, name)?.hasDefault === true;
    const fitsProperty = (name: string): boolean =>
      this.#rulesFor(name, reader).every((read) =>
        this.#rulesFor(name, writer).some((written) => this.holds(written, read)),
      );
    return (
      fitsBounds('object', writer, reader) &&
      this.#isAmong(
        reader.required?.filter((name) => !hasDefault(name)),
        writer.required,
      ) &&
      Object.entries(reader.dependentRequired ?? {}).every(([name, list]) =>
        this.#isAmong(list, own(writer.dependentRequired, name)),
      ) &&
      Object.entries(reader.dependentSchemas ?? {}).every(
        ([name, read]) =>
          own(writer.dependentSchemas, name) !== undefined && this.holds(own(writer.dependentSchemas, name), read),
      ) &&
      this.#keeps(['propertyNames'], writer, reader) &&
      names.every(fitsProperty) &&
      this.#undeclared(writer, reader)
    );
  }

  #isAmong(needed: readonly string[] = [], given: readonly string[] = []): boolean {
    this.#verdicts.spend((1 + needed.length + given.length) / 10);
    const all = new Set(given);
    return needed.every((name) => all.has(name));
  }

  /** All rules that the value of a property must fit. */
  #rulesFor(name: string, object: Rule): Rule[] {
    const patterns = Object.entries(object.patternProperties ?? {});
    this.#verdicts.spend((1 + patterns.length) / 10);
    const matching = patterns.filter(([pattern]) => new RegExp(pattern, 'u').test(name)).map(([, rule]) => rule);
    const rules = [own(object.properties, name) ?? [], matching].flat();
    return rules.length > 0 ? rules : [object.additionalProperties ?? ANYTHING];
  }

  /** Compares the rules for undeclared properties. It is not known which names two different patterns both match. */
  #undeclared(writer: Rule, reader: Rule): boolean {
    const written = writer.patternProperties ?? {};
    const read = reader.patternProperties ?? {};
    const sourcesOf = (pattern: string): (Rule | undefined)[] =>
      Object.hasOwn(written, pattern) ? [written[pattern]] : [writer.additionalProperties, ...Object.values(written)];
    return (
      Object.entries(read).every(([pattern, rule]) => sourcesOf(pattern).every((source) => this.holds(source, rule))) &&
      Object.entries(written).every(
        ([pattern, rule]) => Object.hasOwn(read, pattern) || this.holds(rule, reader.additionalProperties),
      ) &&
      this.holds(writer.additionalProperties, reader.additionalProperties)
    );
  }
}

function branchesOf(rule: Rule): readonly Rule[] | undefined {
  return rule.anyOf ?? rule.oneOf;
}

const splits = new WeakMap<Rule, readonly Rule[]>();

/** A rule with several types has one branch for each. They are kept, so that a cycle meets the same pair again. */
function splitTypes(rule: Rule): readonly Rule[] | undefined {
  const types = rule.type;
  if (types === undefined || types.length === 1) return undefined;
  return splits.getOrInsertComputed(rule, () => types.map((type) => ({ ...rule, type: [type] })));
}

function typeOf(value: unknown): string {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'array';
  return Number.isInteger(value) ? 'integer' : typeof value;
}

function allows(types: readonly string[], type: string): boolean {
  return types.includes(type) || (type === 'integer' && types.includes('number'));
}

function typesOf({ type = ALL_TYPES, enum: values }: Rule): readonly string[] {
  return values === undefined ? type : [...new Set(values.map(typeOf))].filter((one) => allows(type, one));
}

function fitsBounds(type: keyof typeof BOUNDS, writer: Rule, reader: Rule): boolean {
  return BOUNDS[type].every((keyword) => {
    const written = writer[keyword];
    const limit = reader[keyword];
    return (
      limit === undefined || (written !== undefined && (/max/i.test(keyword) ? written <= limit : written >= limit))
    );
  });
}

function fitsString(writer: Rule, reader: Rule): boolean {
  return fitsBounds('string', writer, reader) && (reader.pattern === undefined || reader.pattern === writer.pattern);
}

function fitsNumber(writer: Rule, reader: Rule): boolean {
  const written = writer.multipleOf;
  const read = reader.multipleOf;
  return (
    fitsBounds('number', writer, reader) && (read === undefined || (written !== undefined && isMultiple(written, read)))
  );
}
