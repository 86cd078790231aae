/**
 * Apache Avro for Java judges generated pairs of schemas: whether they are valid and compatible, and their texts.
 * `AVRO_PAIRS=20000` searches longer.
 * @proof It needs the jars of Apache Avro, which Maven downloads once, and a JDK.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { javaArguments, SHORT_RUN } from '../../../bench/kafka/jars.ts';
import { createRandom, drawInteger } from '../../../src/base/random/random.ts';
import { parseAvro } from '../../../src/kafka/registry/formats/avro/parse.ts';
import { InvalidSchema } from '../../../src/kafka/registry/formats/format.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { runProgram } from '../../support/project/installed-package.ts';
import { findAvroJars } from '../../support/kafka/kafka-jars.ts';
import { repositoryRoot } from '../../support/project/repository.ts';

const PAIRS = Number(process.env['AVRO_PAIRS'] ?? 2_000);
const PRIMITIVES = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'];
const DEFAULTS: Readonly<Record<string, unknown>> = {
  null: null,
  boolean: true,
  int: 1,
  long: 2,
  float: 0.5,
  double: 1.5,
  array: [],
  map: {},
  record: {},
};

/** Makes a schema from a list of choices. Two lists that differ in a few places give related schemas. */
class Maker {
  readonly #choose: (place: string, count: number) => number;
  readonly #defined = new Map<string, string>();

  constructor(choose: (place: string, count: number) => number) {
    this.#choose = choose;
  }

  #pick<Each>(place: string, all: readonly Each[]): Each {
    return all[this.#choose(place, all.length)] as Each;
  }

  type(place: string, depth: number, mayBeUnion = true): unknown {
    const nested = depth > 0 ? ['record', 'record', 'array', 'map', ...(mayBeUnion ? ['union', 'union'] : [])] : [];
    const kind =
      place === ''
        ? this.#pick('root', ['record', 'record', 'record', 'union'])
        : this.#pick(`${place} kind`, ['simple', 'simple', 'enum', 'fixed', 'known', ...nested]);
    if (kind === 'array') return { items: this.type(`${place}[]`, depth - 1), type: kind };
    if (kind === 'map') return { type: kind, values: this.type(`${place}[]`, depth - 1) };
    if (kind === 'union') return this.#union(place, depth);
    if (kind === 'known' && this.#defined.size > 0) return this.#pick(`${place} known`, [...this.#defined.keys()]);
    if (kind !== 'simple' && kind !== 'known') return this.#named(place, kind, depth);
    const type = this.#pick(`${place} simple`, PRIMITIVES);
    return this.#pick(`${place} form`, [type, type, { type }, { note: 'x', type }]);
  }

  #union(place: string, depth: number): unknown[] {
    const branches = new Map<string, unknown>();
    for (const step of ['1', '2', '3'].filter((each) => each === '1' || this.#choose(`${place}|${each}?`, 3) > 0)) {
      const branch = this.type(`${place}|${step}`, depth - 1, false) as string | { name?: string; type: string };
      const name = typeof branch === 'string' ? branch : (branch.name ?? branch.type);
      if (!branches.has(name)) branches.set(name, branch);
    }
    return [...branches.values()];
  }

  #named(place: string, type: string, depth: number): object {
    const base = `T${place.replace(/\W/g, '_')}`;
    const space = this.#pick(`${place} space`, ['a', 'a', 'a.b']);
    const name = this.#pick(`${place} name`, [base, base, `${base}x`]);
    const named = {
      ...this.#pick(`${place} full`, [
        { name: `${space}.${name}`, namespace: 'ignored' },
        { name: `${space}.${name}` },
        { namespace: space, name },
        { name },
        { namespace: '', name },
      ]),
      type,
      ...this.#pick(`${place} aliases`, [
        {},
        { doc: 'Text' },
        { aliases: [name === base ? `${base}x` : base] },
        { aliases: [`a.${base}`] },
      ]),
    };
    const used = named.namespace === space ? `${space}.${name}` : named.name;
    // Within itself, Java finds a type without a namespace only from some places. Conclave always does.
    if (used.includes('.')) this.#defined.set(used, type);
    const whole = { ...named, ...this.#content(place, type, depth) };
    this.#defined.set(used, type);
    return whole;
  }

  #content(place: string, type: string, depth: number): object {
    if (type === 'fixed') return { size: this.#pick(`${place} size`, [4, 8]) };
    const names = ['p', 'q', 'r', 's'].filter((each) => each === 'p' || this.#choose(`${place}.${each}?`, 3) > 0);
    if (type === 'enum') return { symbols: names, ...this.#pick(`${place} default`, [{}, { default: 'p' }]) };
    return { fields: names.map((each) => this.#field(`${place}.${each}`, each, depth)) };
  }

  #field(place: string, name: string, depth: number): object {
    const type = this.type(place, depth - 1);
    const first = this.#pick(`${place} branch`, [type].flat()) as string | { type: string };
    const kind = typeof first === 'string' ? (this.#defined.get(first) ?? first) : first.type;
    // Java would try an object on each branch, and never come back from a recursive one.
    const mayHave = !(Array.isArray(type) && ['record', 'map'].includes(kind));
    const isDefault = mayHave && this.#choose(`${place} default`, kind === 'record' ? 20 : 2) === 0;
    return {
      ...(isDefault && { default: kind in DEFAULTS ? DEFAULTS[kind] : 'p' }),
      name: this.#pick(`${place} renamed`, [name, name, `${name}2`, name.toUpperCase()]),
      ...this.#pick(`${place} alias`, [
        {},
        { order: 'descending' },
        { aliases: [name === 's' ? 'p' : `${name}2`] },
        { aliases: [name.toUpperCase()] },
      ]),
      type,
    };
  }
}

/** Changes one choice after the other until the schemas differ, and does that up to three times. */
function pairOf(seed: number): string[] {
  const random = createRandom(seed);
  const choices = new Map<string, number>();
  const choose = (place: string, count: number): number => {
    if (!choices.has(place)) choices.set(place, drawInteger(random, 0, 720));
    return (choices.get(place) ?? 0) % count;
  };
  const make = (): string => JSON.stringify(new Maker(choose).type('', 1 + (seed % 3)));
  const first = make();
  for (let changes = drawInteger(random, 1, 4); changes > 0 || make() === first; changes -= 1) {
    choices.delete([...choices.keys()][drawInteger(random, 0, choices.size)] ?? '');
  }
  return seed % 2 === 0 ? [first, make()] : [make(), first];
}

function check(pair: readonly string[]): string {
  try {
    const [reader, writer] = pair.map((schema) => parseAvro({ schema, references: [], resolved: new Map() }));
    if ([reader, writer].some((schema) => schema?.findValidationErrors().length !== 0)) return 'INVALID';
    const isCompatible = writer !== undefined && reader?.findIncompatibilities(writer).length === 0;
    return `${isCompatible ? '' : 'IN'}COMPATIBLE ${reader?.canonical}`;
  } catch (error) {
    if (error instanceof InvalidSchema) return 'INVALID';
    throw error;
  }
}

const test = suite('Avro beside Apache Avro');

test('they agree on generated pairs', async () => {
  const jars = await findAvroJars().catch((error: unknown) => {
    console.log(`skipped: Apache Avro: ${String(error)}`);
    return null;
  });
  if (jars === null) return;
  const pairs = Array.from({ length: PAIRS }, (_, seed) => pairOf(seed + 1));
  const { stdout } = await withDataDir((folder) => {
    const source = fileURLToPath(new URL('test/kafka/registry/AvroPairs.java', repositoryRoot));
    const input = join(folder, 'pairs');
    writeFileSync(input, pairs.map((pair) => `${pair.join('\t')}\n`).join(''));
    return runProgram(folder, 'java', javaArguments(jars, SHORT_RUN, [source, input]));
  });
  const theirs = stdout.trimEnd().split('\n');
  for (const [at, pair] of pairs.entries())
    assert.ok(check(pair) === theirs[at], [...pair, check(pair), theirs[at]].join('\n'));
  const counts = ['COMPATIBLE', 'INCOMPATIBLE', 'INVALID'].map(
    (word) => theirs.filter((line) => line.startsWith(word)).length,
  );
  console.log(`${pairs.length} pairs of different schemas: ${counts.join(', ')} compatible, incompatible, invalid`);
  assert.ok(Math.min(counts[0] ?? 0, counts[1] ?? 0) >= PAIRS / 6, 'both verdicts must be frequent');
});

test.run();
