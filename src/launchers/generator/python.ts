/** Writes the calls for Python. */
import type { Fields, RecordShape, Shape } from '../../service/api/shape.ts';
import { capital, listOptions, listResults, NOTICE, pathOf, type Handle, type Method } from './calls.ts';

const PLAIN = {
  string: 'str',
  int32: 'int',
  int64: 'int',
  number: 'float',
  boolean: 'bool',
  bytes: 'bytes',
  any: 'Any',
};

export function pythonCalls(handles: readonly Handle[]): string {
  const head = `"""${NOTICE}"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal, TypedDict, Unpack, cast

from .client import Client, load
from .event_loop import awaitable

__tracebackhide__ = True`;
  const classes = [
    ...listResults(handles).map(resultClass),
    ...listOptions(handles).map(optionsClass),
    ...handles.map((handle) => handleClass(handle, handles)),
  ];
  return `${[head, ...classes].join('\n\n\n')}\n`;
}

function snake(name: string): string {
  return ['as', 'from'].includes(name) ? `${name}_` : name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}

function typeOf(shape: Shape, isGiven: boolean): string {
  const orNone = shape.isNullable === true || shape.isOptional === true ? ' | None' : '';
  const inner = (of: Shape): string => typeOf(of, isGiven);
  switch (shape.kind) {
    case 'enum':
      return `Literal[${shape.words.map((word) => `"${word}"`).join(', ')}]${orNone}`;
    case 'list':
      return `${isGiven ? 'Sequence' : 'list'}[${inner(shape.of)}]${orNone}`;
    case 'map':
      return `${isGiven ? 'Mapping' : 'dict'}[str, ${inner(shape.of)}]${orNone}`;
    case 'either':
      return isGiven && shape.choices.some(({ kind }) => kind === 'record')
        ? 'Any'
        : shape.choices.map(inner).join(' | ');
    case 'record':
      return `${shape.name}${orNone}`;
    default:
      return isGiven && shape.kind === 'bytes' ? 'str | bytes' : `${PLAIN[shape.kind]}${orNone}`;
  }
}

function fieldsOf({ name: owner, fields }: RecordShape, isGiven: boolean): string[] {
  return Object.entries(fields).flatMap(([name, shape]) => [
    // The option as_ decides what a value is.
    `    ${snake(name)}: ${owner === 'Message' && name === 'value' ? 'Any' : typeOf(shape, isGiven)}`,
    ...(shape.about === undefined ? [] : [`    """${shape.about}"""`]),
  ]);
}

function resultClass(shape: RecordShape): string {
  return ['@dataclass(frozen=True)', `class ${shape.name}:`, ...fieldsOf(shape, false)].join('\n');
}

function optionsClass(shape: RecordShape): string {
  return [`class ${shape.name}(TypedDict, total=False):`, ...fieldsOf(shape, true)].join('\n');
}

function parameters(fields: Fields): string[] {
  return Object.entries(fields).map(([name, shape]) => `${snake(name)}: ${typeOf(shape, true)}`);
}

function handleClass({ name, about, fields, methods, isExtended }: Handle, all: readonly Handle[]): string {
  const start = [
    `def __init__(${['self', 'client: Client', ...parameters(fields)].join(', ')}) -> None:`,
    '    self._client = client',
    ...Object.keys(fields).map((field) => `    self.${field} = ${field}`),
  ];
  const getters = all
    .filter((other) => name === 'cluster' && !other.isOpened && !other.isExtended)
    .map((other) => [
      `def ${snake(other.name)}(${['self', ...parameters(other.fields)].join(', ')}) -> ${capital(other.name)}:`,
      `    """${other.about}"""`,
      `    return ${capital(other.name)}(${['self._client', ...Object.keys(other.fields)].join(', ')})`,
    ]);
  const functions = [start, ...getters, ...methods.map(methodLines)];
  return [
    `class ${capital(name)}${isExtended ? 'Calls' : ''}:\n    """${about}"""`,
    ...functions.map((lines) => lines.map((line) => `    ${line}`).join('\n')),
  ].join('\n\n');
}

function methodLines(method: Method): string[] {
  const { name, does, route, args, inBody, options, sends, picks, isWrapped } = method;
  const taken = ['self', ...parameters(args), ...(options ? [`**options: Unpack[${options.name}]`] : [])];
  const body = [
    ...inBody.map((field) => `"${field}": ${snake(field)}`),
    ...Object.entries(sends).map(([field, value]) => `"${field}": ${capital(String(value))}`),
    ...(method.isSpread ? ['**message'] : []),
    ...(options ? ['**options'] : []),
  ];
  const path = pathOf(method, (field) => `self.${field}`, snake);
  const [type, statement] = returned(method, `self._client.call("${route}", [${path}], {${body.join(', ')}})`);
  const isProperty = picks !== null && taken.length === 1 && method.result?.kind !== 'record';
  return [
    ...(isProperty ? ['@property'] : []),
    `def ${isWrapped ? '_' : ''}${snake(name)}(${taken.join(', ')}) -> ${type}:`,
    `    """${capital(does)}."""`,
    `    ${statement}`,
    ...(isProperty || isWrapped ? [] : [`${snake(name)}_async = awaitable(${snake(name)})`]),
  ];
}

function returned({ result, picks, opens }: Method, call: string): [type: string, statement: string] {
  if (opens !== null) {
    const type = capital(opens.handle);
    if (opens.by === 'ids') return [`list[${type}]`, `return [${type}(self._client, each["id"]) for each in ${call}]`];
    if (opens.by === 'id') return [type, `return ${type}(self._client, ${call}["id"])`];
    return [type, `${call}\n        return ${type}(self._client)`];
  }
  if (result === null) return ['None', call];
  const type = typeOf(result, false);
  if (picks === null) return [type, `return load(${type}, ${call})`];
  const picked = `${call}["${picks}"]`;
  return [type, result.kind === 'record' ? `return load(${type}, ${picked})` : `return cast('${type}', ${picked})`];
}
