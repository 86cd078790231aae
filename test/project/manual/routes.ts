/** Describes the routes of the HTTP API in Markdown, from the table that also checks its requests. */
import { capital } from '../../../src/launchers/generator/calls.js';
import { SUBJECTS, type Operation } from '../../../src/service/api/operations.js';
import { optionTable, rowsOf } from './options.js';

export function describeRoutes(): string {
  return Object.entries(SUBJECTS)
    .map(([subject, operations]) => {
      const lines = Object.entries(operations).map(([route, operation]) => describeRoute(route, operation));
      return `### ${capital(subject)}\n\n${lines.join('\n')}`;
    })
    .join('\n\n');
}

function describeRoute(route: string, { does, calls = [], query, body, needs }: Operation): string {
  const helper = calls.map((call) => (typeof call === 'string' ? { name: call } : call))[0];
  // The reference of the helpers describes the call, and so the route, unless the call does only a part.
  if (helper !== undefined && helper.does === undefined && helper.omits === undefined) {
    return `- \`${route}\`: \`${helper.name}\``;
  }
  const rows = rowsOf({ ...query, ...body }, needs);
  const table = optionTable(query === undefined ? 'field' : 'parameter', rows).replace(/^/gm, '  ');
  return `- \`${route}\` ${does}.${rows.length === 0 ? '' : `\n\n${table}\n`}`;
}
