/**
 * Lists the mutations of Stryker's instrumenter, and writes a copy of the source that contains some of them, all
 * switched off. Assertions are left out: their conditions always hold, so no test could notice that one is never
 * evaluated. The wording of messages is left out too.
 */
import { cpSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { Instrumenter } from '@stryker-mutator/instrumenter';
import { must } from '../../src/base/errors/assert.ts';

const root = new URL('../../', import.meta.url);

type Mutation = Awaited<ReturnType<Instrumenter['instrument']>>['mutants'][number];

export interface Mutant extends Mutation {
  /** Stays the same as long as the mutated code does: file, mutation, and the text before and after. */
  readonly name: string;
}

export interface MutatedCopy {
  readonly folder: URL;
  /** The URLs of the test files in the copy. */
  readonly testFiles: readonly string[];
  /** With the ids that switch them on in this copy. */
  readonly mutants: readonly Mutant[];
}

/** The parts of a node in a syntax tree that matter here. */
interface SyntaxNode {
  readonly callee?: { readonly name?: string };
  readonly value?: unknown;
  readonly quasis?: readonly { readonly value: { readonly raw: string } }[];
}

const ASSERTIONS = ['assert', 'must', 'unreachable'];
/** Three words in a row. Keys, codes and the values of headers have fewer. */
const WORDING = /\w[,.:]? \w+[,.:]? \w/;
const SHOWN_LENGTH = 90;

/** Without it, the instrumenter would print each file's name. */
const noLogger = new Proxy({} as ConstructorParameters<typeof Instrumenter>[0], { get: () => () => false });

const ignorer = {
  shouldIgnore(path: object): string | undefined {
    const { callee, value, quasis } = (path as { node: SyntaxNode }).node;
    if (ASSERTIONS.includes(callee?.name ?? '')) return 'an assertion';
    const text = quasis?.map((quasi) => quasi.value.raw).join('x') ?? value;
    return typeof text === 'string' && WORDING.test(text) ? 'wording' : undefined;
  },
};

const instrument = (files: Parameters<Instrumenter['instrument']>[0]): ReturnType<Instrumenter['instrument']> =>
  new Instrumenter(noLogger).instrument(files, {
    plugins: [],
    legacyDecorators: false,
    excludedMutations: [],
    ignorers: [ignorer],
  });
/** Without its types, since the instrumenter would skip each expression with `as`. */
const readSource = (source: string): string => stripTypeScriptTypes(readFileSync(new URL(source, root), 'utf8'));
const identityOf = ({ fileName, location, replacement }: Mutation): string =>
  JSON.stringify([fileName, location, replacement]);

/** `sources`: paths from the root of the repository. */
export async function listMutants(sources: readonly string[]): Promise<Mutant[]> {
  const contents = new Map(sources.map((source) => [source, readSource(source)]));
  const { mutants } = await instrument(Array.from(contents, ([name, content]) => ({ name, content, mutate: true })));
  const nameOf = namer();
  return mutants
    .filter(({ status }) => status !== 'Ignored')
    .map((mutant) => {
      const before = textAt(contents.get(mutant.fileName) ?? '', mutant.location);
      return { ...mutant, name: nameOf(mutant.fileName, mutant.mutatorName, before, mutant.replacement) };
    });
}

/** Each switch slows the code down, so the copy has only those at the places of `wanted`. It ends with the process. */
export async function writeMutatedCopy(wanted: readonly Mutant[], tests: readonly string[]): Promise<MutatedCopy> {
  // Inside the checkout, the copy finds the packages.
  mkdirSync(new URL('dist', root), { recursive: true });
  const folder = pathToFileURL(`${mkdtempSync(fileURLToPath(new URL('dist/mutation-', root)))}/`);
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  for (const name of ['src', 'test']) cpSync(new URL(name, root), new URL(name, folder), { recursive: true });
  // No bundle has the mutants, so these tests load none.
  writeFileSync(new URL('src/base/platform/build-if-stale.ts', folder), '');
  const { files, mutants } = await instrument(
    Array.from(new Set(wanted.map(({ fileName }) => fileName)), (name) => ({
      name,
      content: readSource(name),
      mutate: wanted.filter(({ fileName }) => fileName === name).map(({ location }) => location),
    })),
  );
  for (const { name, content } of files) writeFileSync(new URL(name, folder), content);
  replaceUvu(new URL('test/', folder));
  const ids = new Map(mutants.map((mutant) => [identityOf(mutant), mutant.id]));
  return {
    folder,
    testFiles: tests.map((test) => new URL(test, folder).href),
    mutants: wanted.map((mutant) => ({ ...mutant, id: must(ids.get(identityOf(mutant)), 'the copy has the mutant') })),
  };
}

function replaceUvu(tests: URL): void {
  const replacement = `from ${JSON.stringify(new URL('mutation/collected-tests.ts', tests))};`;
  const paths = globSync('**/*.ts', { cwd: tests });
  for (const file of paths.map((path) => new URL(path, tests)))
    writeFileSync(file, readFileSync(file, 'utf8').replace(/from 'uvu';$/m, replacement));
}

/** Equal names get numbers by their order in the file. */
function namer(): (...parts: readonly string[]) => string {
  const given = new Map<string, number>();
  return (file, mutation, before, after) => {
    const name = `${file} ${mutation}: ${shortened(before)} => ${shortened(after)}`;
    const count = (given.get(name) ?? 0) + 1;
    given.set(name, count);
    return count === 1 ? name : `${name} (${count})`;
  };
}

function shortened(text = ''): string {
  const line = text.replace(/\s+/g, ' ').trim();
  return line.length <= SHOWN_LENGTH ? line : `${line.slice(0, SHOWN_LENGTH)}…`;
}

interface Place {
  readonly line: number;
  readonly column: number;
}

/** Lines count from 0, as in the instrumenter. */
function textAt(content: string, { start, end }: { start: Place; end: Place }): string {
  const lines = content.split('\n').slice(start.line, end.line + 1);
  const last = lines.length - 1;
  lines[last] = (lines[last] ?? '').slice(0, end.column);
  lines[0] = (lines[0] ?? '').slice(start.column);
  return lines.join('\n');
}
