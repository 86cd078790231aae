/** Describes the launchers' calls in Markdown, from the table that also generates their code. */
import { capital, listHandles, listOptions, type Handle, type Method } from '../../../src/launchers/generator/calls.ts';
import { exported } from '../../../src/launchers/generator/go.ts';
import { optionTable, rowsOf, type OptionRow } from './options.ts';

/** The handles that a call returns. The cluster has a method of its own for each of the others. */
const TITLES: Readonly<Record<string, string>> = {
  cluster: 'The cluster',
  disturbedRequests: 'The result of `disturbRequests()`',
  disturbedRegistry: 'The result of `disturbRegistry()`',
  requestRecord: 'The result of `recordRequests()`',
};

/** The page states it once, for all methods. */
const USUAL_WAIT_MS = 5_000;

export function describeHelpers(): string {
  return listHandles().map(describeHandle).join('\n\n');
}

export function describeLauncherOptions(): string {
  return listOptions([])
    .map(({ fields }) => optionTable('option', rowsOf(fields)))
    .join();
}

function describeHandle({ name, about, fields, methods }: Handle): string {
  const title = TITLES[name] ?? `\`${name}(${Object.keys(fields).join(', ')})\``;
  return [`## ${title}`, about, ...methods.map((method, at) => describeMethod(method, methods.slice(0, at)))].join(
    '\n\n',
  );
}

/** Options that an earlier method of the handle has too are only named, if there are several. */
function describeMethod(method: Method, earlier: readonly Method[]): string {
  const { name, args, options, does, defaultWaitMs } = method;
  const call = `**\`${name}(${Object.keys(args).join(', ')})\`**`;
  const isRegular = exported(name) === capital(name);
  const names = isRegular ? call : `${call} (in Go \`${exported(name)}\`)`;
  const wait =
    defaultWaitMs === null || defaultWaitMs === USUAL_WAIT_MS ? '' : ` It waits ${defaultWaitMs / 1_000} s by default.`;
  const rows = optionRows(method);
  const first = earlier.find((other) => sharedRows(rows, other).length > 1);
  const shared = first === undefined ? [] : sharedRows(rows, first);
  const own = rows.filter((row) => !shared.includes(row));
  const list = new Intl.ListFormat('en-GB').format(shared.map(([option]) => option));
  const taken = first === undefined ? '' : ` It takes ${list} as \`${first.name}()\` does.`;
  const line = `${names}${options?.fields['timeoutMs'] === undefined ? '' : '⏱'} ${does}.${wait}${taken}`;
  return own.length === 0 ? line : `${line}\n\n${optionTable('option', own)}`;
}

/** The page explains `timeoutMs` once, for all methods. */
function optionRows({ options }: Method): OptionRow[] {
  const { timeoutMs: _timeoutMs, ...fields } = options?.fields ?? {};
  return rowsOf(fields);
}

function sharedRows(rows: readonly OptionRow[], other: Method): OptionRow[] {
  const known = optionRows(other).map(String);
  return rows.filter((row) => known.includes(String(row)));
}
