/** Writes the calls for Java. */
import type { Fields, RecordShape, Shape } from '../../service/api/shape.ts';
import { capital, listOptions, listResults, NOTICE, pathOf, type Handle, type Method } from './calls.ts';

const PLAIN = {
  string: ['String'],
  enum: ['String'],
  int32: ['Integer', 'int'],
  int64: ['Long', 'long'],
  number: ['Double', 'double'],
  boolean: ['Boolean', 'boolean'],
  bytes: ['byte[]'],
  any: ['Object'],
  either: ['Object'],
} as const;

export function javaCalls(handles: readonly Handle[]): string {
  const classes = [
    ...listResults(handles).map(resultRecord),
    ...listOptions(handles).map(optionsClass),
    ...handles.map((handle) => handleClass(handle, handles)),
  ];
  return `// ${NOTICE}
package conclave;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The test helpers of a cluster, with their options and results. */
public final class Api {
  private Api() {}

${indented(classes).join('\n')}
}
`;
}

/** Puts an empty line between the blocks. */
function indented(blocks: readonly (readonly string[])[]): string[] {
  return blocks.flatMap((lines, at) => [...(at === 0 ? [] : ['']), ...lines.map((line) => line && `  ${line}`)]);
}

function typeOf(shape: Shape, isBoxed = shape.isNullable === true || shape.isOptional === true): string {
  if (shape.kind === 'record') return shape.name;
  if ('of' in shape)
    return shape.kind === 'list' ? `List<${typeOf(shape.of, true)}>` : `Map<String, ${typeOf(shape.of, true)}>`;
  const [boxed, plain = boxed] = PLAIN[shape.kind];
  return isBoxed ? boxed : plain;
}

function parameters(fields: Fields): string[] {
  return Object.entries(fields).map(([name, shape]) => `${typeOf(shape)} ${name}`);
}

function resultRecord({ name, fields }: RecordShape): string[] {
  const described = Object.entries(fields).flatMap(([field, { about }]) =>
    about ? [` * @param ${field} ${about}`] : [],
  );
  return [
    ...(described.length === 0 ? [] : ['/**', ' * A result of a call.', ' *', ...described, ' */']),
    `public record ${name}(${parameters(fields).join(', ')}) {}`,
  ];
}

function optionsClass({ name, fields }: RecordShape): string[] {
  const setters = Object.entries(fields).flatMap(([field, shape]) => [
    ...(shape.about === undefined ? [] : [`  /** ${shape.about} */`]),
    ...formsOf(shape).map(
      ([type, value]) => `  public ${name} ${field}(${type} value) { set("${field}", ${value}); return this; }`,
    ),
  ]);
  return [`public static final class ${name} extends Options {`, ...setters, '}'];
}

/** One setter for each type that the option takes. */
function formsOf(shape: Shape): [type: string, value: string][] {
  if (shape.kind === 'either') return shape.choices.flatMap(formsOf);
  if (shape.kind === 'list' && shape.of.kind === 'string') return [['String...', 'List.of(value)']];
  const own: [string, string] = [typeOf(shape).replace(/Object>$/, '?>'), 'value'];
  return shape.kind === 'bytes' ? [own, ['String', 'value.getBytes(StandardCharsets.UTF_8)']] : [own];
}

function handleClass({ name, about, fields, methods, isExtended }: Handle, all: readonly Handle[]): string[] {
  const type = `${capital(name)}${isExtended ? 'Calls' : ''}`;
  const state = ['final Client client;', ...parameters(fields).map((field) => `final ${field};`)];
  const start = [
    `${type}(${['Client client', ...parameters(fields)].join(', ')}) {`,
    ...['client', ...Object.keys(fields)].map((field) => `  this.${field} = ${field};`),
    '}',
  ];
  const readers = Object.entries(fields).map(([field, shape]) => [
    `public ${typeOf(shape)} ${field}() { return ${field}; }`,
  ]);
  const getters = all
    .filter((other) => name === 'cluster' && !other.isOpened && !other.isExtended)
    .map((other) => [
      `/** ${other.about} */`,
      `public ${capital(other.name)} ${other.name}(${parameters(other.fields).join(', ')}) {`,
      `  return new ${capital(other.name)}(${['client', ...Object.keys(other.fields)].join(', ')});`,
      '}',
    ]);
  const blocks = [state, start, ...readers, ...getters, ...methods.flatMap(overloadsOf)];
  return [`/** ${about} */`, `public static ${isExtended ? '' : 'final '}class ${type} {`, ...indented(blocks), '}'];
}

function overloadsOf(method: Method): string[][] {
  const { name, does, route, args, inBody, options, sends, isWrapped } = method;
  const fields = [
    ...inBody.map((field) => `"${field}", ${field}`),
    ...Object.entries(sends).map(([field, value]) => `"${field}", ${String(value)}`),
  ];
  const fixed = method.isSpread ? 'message' : `Map.of(${fields.join(', ')})`;
  const body = options ? `Options.of(new ${options.name}(), options, ${fixed})` : fixed;
  const path = pathOf(method, String, String);
  const [type, ...statements] = returned(method, `client.call("${route}", List.of(${path}), ${body})`);
  const overload = (more: readonly string[], lines: readonly string[]): string[] => [
    `/** ${capital(does)}. */`,
    `${isWrapped ? `${type} ${name}Encoded` : `public ${type} ${name}`}(${[...parameters(args), ...more].join(', ')}) {`,
    ...lines.map((line) => `  ${line};`),
    '}',
  ];
  if (options === null) return [overload([], statements)];
  const plain = `${type === 'void' ? '' : 'return '}${name}(${[...Object.keys(args), 'options -> {}'].join(', ')})`;
  return [...(isWrapped ? [] : [overload([], [plain])]), overload([`Consumer<${options.name}> options`], statements)];
}

function returned({ result, picks, opens }: Method, call: string): [type: string, ...statements: string[]] {
  if (opens !== null) {
    const type = capital(opens.handle);
    const handle = (response: string): string => `new ${type}(client, Json.pick(Integer.class, ${response}, "id"))`;
    if (opens.by === 'ids')
      return [`List<${type}>`, `return ((List<?>) ${call}).stream().map(each -> ${handle('each')}).toList()`];
    return opens.by === 'id' ? [type, `return ${handle(call)}`] : [type, call, `return new ${type}(client)`];
  }
  if (result === null) return ['void', call];
  if (picks !== null && result.kind === 'list')
    return [typeOf(result), `return Json.loadAll(${typeOf(result.of)}.class, ((Map<?, ?>) ${call}).get("${picks}"))`];
  if (picks !== null) return [typeOf(result), `return Json.pick(${typeOf(result, true)}.class, ${call}, "${picks}")`];
  const [load, shape] = result.kind === 'list' ? ['loadAll', result.of] : ['load', result];
  return [typeOf(result), `return Json.${load}(${typeOf(shape)}.class, ${call})`];
}
