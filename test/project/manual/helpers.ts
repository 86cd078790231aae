/** Describes the launchers' calls in Markdown, from the table that also generates their code. */
import { capital, listHandles, listOptions, type Handle, type Method } from '../../../src/launchers/generator/calls.js';
import { exported } from '../../../src/launchers/generator/go.js';
import { snake } from '../../../src/launchers/generator/python.js';
import { optionTable, rowsOf } from './options.js';

/** The handles that a call returns. The cluster has a method of its own for each of the others. */
const TITLES: Readonly<Record<string, string>> = {
  cluster: 'The cluster',
  disturbedRequests: 'The result of `disturbRequests()`',
  disturbedRegistry: 'The result of `disturbRegistry()`',
  requestRecord: 'The result of `recordRequests()`',
};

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
  return [`## ${title}`, about, ...methods.map(describeMethod)].join('\n\n');
}

function describeMethod({ name, args, options, does, defaultWaitMs }: Method): string {
  const call = `**\`${name}(${Object.keys(args).join(', ')})\`**`;
  const isOneWord = snake(name) === name && exported(name) === capital(name);
  const names = isOneWord ? call : `${call}, \`${snake(name)}\`, \`${exported(name)}\``;
  const { timeoutMs, ...own } = options?.fields ?? {};
  const wait = defaultWaitMs === null ? '' : ` It waits ${defaultWaitMs / 1_000} s by default.`;
  const line = `${names}${timeoutMs === undefined ? '' : '⏱'} ${does}.${wait}`;
  return Object.keys(own).length === 0 ? line : `${line}\n\n${optionTable('option', rowsOf(own))}`;
}
