/**
 * A package that emits declarations must be able to name the type of every member that it takes from Conclave.
 * @long It loads the declarations of all entry points into the compiler.
 */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as ts from 'typescript/sync';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { buildTypes } from '../support/project/installed-package.ts';
import { readProjectFile, repositoryRoot } from '../support/project/repository.ts';

const test = suite('the types that the public API names');

function entryPoints(): string[] {
  const { exports } = JSON.parse(readProjectFile('package.json') ?? '') as {
    exports: Record<string, { types?: string }>;
  };
  return Object.values(exports).flatMap(({ types }) =>
    types === undefined ? [] : join(fileURLToPath(repositoryRoot), types),
  );
}

const fileOf = (symbol?: ts.Symbol) => symbol?.declarations[0]?.path;
const isOwn = (symbol?: ts.Symbol): boolean => fileOf(symbol)?.includes('/node_modules/') === false;
const isPublic = (member: ts.Symbol, checker: ts.Checker): boolean =>
  isOwn(member) &&
  !member.name.startsWith('#') &&
  !member.getJsDocTags(checker).some(({ name }) => name === 'internal');

/** Each type that the exported symbols lead to, with the path of a member that has it. */
function reachedTypes(checker: ts.Checker, exported: ReadonlySet<ts.Symbol>): Map<ts.Type, string> {
  const reached = new Map<ts.Type, string>();
  const add = (path: string, ...types: ts.Type[]) =>
    types.forEach((type) => reached.has(type) || reached.set(type, path));
  for (const symbol of exported)
    add(symbol.name, checker.getDeclaredTypeOfSymbol(symbol), checker.getTypeOfSymbol(symbol));
  for (const [type, path] of reached) {
    const alias = type.getAliasSymbol();
    if (alias && (!isOwn(alias) || exported.has(alias))) add(path, ...type.getAliasTypeArguments());
    if (type.isUnionType() || type.isIntersectionType()) add(path, ...type.getTypes());
    if (!type.isObjectType()) continue;
    if (type.isTypeReference() && type.getTarget() !== type) {
      add(path, type.getTarget(), ...checker.getTypeArguments(type));
      continue;
    }
    for (const member of type.getProperties().filter((each) => isPublic(each, checker)))
      add(`${path}.${member.name}`, checker.getTypeOfSymbol(member));
    add(path, ...checker.getIndexInfosOfType(type).map((index) => index.valueType));
    add(
      path,
      ...type
        .getCallSignatures()
        .flatMap((call) => [
          call.getReturnType(),
          ...call.getParameters().map((each) => checker.getTypeOfSymbol(each)),
        ]),
    );
  }
  return reached;
}

test('an entry point exports each interface and class that a public member names', async () => {
  await buildTypes();
  const files = entryPoints();
  using compiler = new ts.API();
  const program = compiler.createProgram(files, {
    module: ts.ModuleKind.NodeNext,
    types: [],
    lib: ['lib.esnext.d.ts'],
  });
  const { checker } = program.getProject();
  const resolve = (symbol: ts.Symbol) =>
    symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
  const modules = files.flatMap((file) => program.getSourceFile(file) ?? []);
  const exported = new Set(
    modules
      .flatMap((file) => checker.getSymbolAtLocation(file) ?? [])
      .flatMap((module) => checker.getExportsOfModule(module).map(resolve)),
  );
  assert.is(modules.length, files.length);
  const missing = new Set<string>();
  for (const [type, member] of reachedTypes(checker, exported)) {
    const symbol = type.getSymbol();
    if (symbol === undefined) continue;
    // The compiler spells out an alias that it cannot name, but not an interface or a class.
    const needsName = isOwn(symbol) && (symbol.flags & (ts.SymbolFlags.Interface | ts.SymbolFlags.Class)) !== 0;
    if (needsName && !exported.has(symbol)) missing.add(`${symbol.name} in ${fileOf(symbol)}, for ${member}`);
  }
  assert.ok(missing.size === 0, [...missing].join('\n'));
});

test.run();
