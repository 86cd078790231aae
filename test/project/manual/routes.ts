/** Describes the routes of the HTTP API in Markdown, from the table that also checks its requests. */
import { capital } from '../../../src/launchers/generator/calls.ts';
import { SUBJECTS, type Operation } from '../../../src/service/api/operations.ts';
import { optionTable, rowsOf } from './options.ts';

/** The routes that need neither brokers nor Kafka's metadata. */
const OF_EVERY_CLUSTER =
  / \/(livez|readyz|metrics|v1\/(openapi|health|status|actors|events|faults|calls|call-disturbances|chaos|state|verify|snapshot|upgrade|nodes|log|links|partition|heal))\b/;

/** Only launchers call these routes, so only the OpenAPI document describes them. */
const OF_LAUNCHERS = / \/v1\/(tests|set-ups|scopes|loans)\b/;

/** The routes whose fields get a table. For the others, the page only names them; OpenAPI explains them. */
const WITH_TABLE = ['POST /v1/calls/:name', 'GET /v1/state', 'GET /v1/topics/:name/messages'];

export function describeRoutes(): string {
  return describeSubjects((route) => OF_EVERY_CLUSTER.test(route), { requests: 'Faults' });
}

export function describeKafkaRoutes(): string {
  return describeSubjects((route) => !OF_EVERY_CLUSTER.test(route) && !OF_LAUNCHERS.test(route), {
    cluster: 'Metadata, tests and schemas',
  });
}

/** `headings`: for the subjects whose names do not fit the selected routes. */
function describeSubjects(isSelected: (route: string) => boolean, headings: Record<string, string>): string {
  return Object.entries(SUBJECTS)
    .flatMap(([subject, operations]) => {
      const selected = Object.entries(operations).filter(([route]) => isSelected(route));
      const lines = selected.map(([route, operation]) => describeRoute(route, operation));
      return lines.length === 0 ? [] : `### ${headings[subject] ?? capital(subject)}\n\n${lines.join('\n')}`;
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
  if (rows.length > 0 && !WITH_TABLE.includes(route))
    return `- \`${route}\` ${does}. Takes ${rows.map(([name]) => name).join(', ')}.`;
  const table = optionTable(query === undefined ? 'field' : 'parameter', rows).replace(/^/gm, '  ');
  return `- \`${route}\` ${does}.${rows.length === 0 ? '' : `\n\n${table}\n`}`;
}
