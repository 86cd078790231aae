/** `conclave schema`: registers, shows, checks and deletes the schemas in the registry of a running cluster. */

import { extname } from 'node:path';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { indentJson } from '../../base/text/indented-json.ts';
import { escapeJson, printable } from '../../base/text/printable.ts';
import type {
  CheckedSchema,
  RegisteredSchema,
  ServedSubject,
  SubjectPage,
  SubjectRow,
} from '../../service/routes/schema-routes.ts';
import { counted } from '../../base/text/words.ts';
import { ExitCode } from '../errors.ts';
import { withLineFeeds } from '../../base/input/text-input.ts';
import { registryDisturbanceVerbs } from './disturb-commands.ts';
import { readTextFile } from '../input/text-file.ts';
import { expandHome } from '../options.ts';
import { factLines, type Column } from '../output/tables.ts';
import { done, rowsOf, sections, type VerbResult } from './verb-result.ts';
import { segment, type Remote } from './remote.ts';
import {
  noun,
  parseWholeNumber,
  readingVerb,
  repeatable,
  verb,
  type AskRemote,
  type ParsedRemoteOptions,
} from './verbs.ts';

const EXAMPLES = [
  'schema register orders-value order.avsc',
  'schema check orders-value order.avsc',
  'schema list',
  'schema show orders-value',
  'schema show orders-value 1 --raw > order.avsc',
  'schema delete orders-value',
  "schema disturb --path '/schemas/ids/*' --status 503 --duration 10s",
];

const REFERENCES_HELP = `
A type, an import or a $ref that the file needs is taken from the subject with that name, or
from the one that the previous version used. --reference names another.`;

const COLUMNS: readonly Column<SubjectRow>[] = [
  { heading: 'SUBJECT', text: ({ subject }) => subject },
  { heading: 'FORMAT', text: ({ schemaType }) => schemaType },
  { heading: 'VERSION', text: ({ version }) => version, align: 'right' },
  { heading: 'ID', text: ({ id }) => id, align: 'right' },
];

const FORMATS: Readonly<Record<string, string>> = { '.avsc': 'avro', '.proto': 'protobuf' };

interface FileOptions extends ParsedRemoteOptions {
  format?: string;
  reference?: object[];
  force?: true;
}

export function schemaCommands(ask: AskRemote): Command {
  const verbs = [
    readingVerb('list', 'list the subjects with their latest versions').action((options: ParsedRemoteOptions) =>
      ask(options, list),
    ),
    readingVerb('show <subject>', 'show a schema with its versions, settings and references')
      .alias('describe')
      .argument('[version]', 'a number (default: the latest)', parseVersion)
      .option('--raw', 'only the text of the schema')
      .action((subject: string, version: number | undefined, options: ParsedRemoteOptions & { raw?: true }) => {
        const path = `/schemas/${segment(subject)}${version === undefined ? '' : `?version=${version}`}`;
        ask(options, async (remote) => shown((await remote.get(path)) as ServedSubject, options.raw === true));
      }),
    fileVerb('register', 'make a file the next version of a subject, unless the subject has it')
      .option('--force', 'also if it is incompatible')
      .action((subject: string, file: string, options: FileOptions) => {
        const path = `/schemas/${segment(subject)}`;
        ask(options, async (remote) => {
          const stored = (await remote.send('POST', path, await bodyOf(file, options))) as RegisteredSchema;
          const outcome = stored.isNew ? 'registered as' : 'is already';
          return done(stored, `${file} ${outcome} version ${stored.version} of ${subject}, with id ${stored.id}`);
        });
      }),
    fileVerb('check', 'say whether a subject would take a file; exit code 1 with the reasons if not').action(
      (subject: string, file: string, options: FileOptions) => {
        const path = `/schemas/${segment(subject)}/check`;
        ask(options, async (remote) =>
          verdict((await remote.send('POST', path, await bodyOf(file, options))) as CheckedSchema, file),
        );
      },
    ),
    deleteVerb(ask),
    ...registryDisturbanceVerbs(ask),
  ];
  const command = noun('schema', 'register, show, check and delete schemas, and disturb their registry', EXAMPLES);
  for (const each of verbs) command.addCommand(each);
  return command;
}

function fileVerb(name: string, description: string): Command {
  const format = new Option('--format <format>', 'of the file (default: what its name or its text shows)');
  return verb(`${name} <subject> <file>`, description)
    .addOption(format.choices(['avro', 'protobuf', 'json']))
    .option(
      '--reference <name=subject[@version]>',
      'where a needed name is defined; may be repeated',
      repeatable(parseReference),
    )
    .addHelpText('after', REFERENCES_HELP);
}

function deleteVerb(ask: AskRemote): Command {
  return verb('delete <subject>', 'delete a subject or a version; its messages can still be decoded')
    .argument('[version]', 'a number (default: all versions)', parseWholeNumber)
    .option('--permanent', 'also give up the ids, so that their messages can no longer be decoded')
    .action((subject: string, version: number | undefined, options: ParsedRemoteOptions & { permanent?: true }) => {
      const query = `permanent=${options.permanent === true}${version === undefined ? '' : `&version=${version}`}`;
      const path = `/schemas/${segment(subject)}?${query}`;
      ask(options, async (remote) => {
        const deleted = (await remote.send('DELETE', path)) as { versions: number[] };
        const what = version === undefined ? counted(deleted.versions.length, 'version') : `version ${version}`;
        return done(deleted, `${what} of ${subject} deleted`);
      });
    });
}

async function list(remote: Remote): Promise<VerbResult> {
  const rows: SubjectRow[] = [];
  for (;;) {
    const page = (await remote.get(`/schemas?offset=${rows.length}&limit=200`)) as SubjectPage;
    rows.push(...page.rows);
    if (page.rows.length === 0 || rows.length >= page.total) return rowsOf(rows, COLUMNS);
  }
}

function shown(served: ServedSubject, isRaw: boolean): VerbResult {
  const { subject, version, id, schemaType, schema, references = [] } = served.shown;
  const text = schemaType === 'PROTOBUF' ? schema.trimEnd() : indentJson(schema, Infinity, escapeJson).text;
  const facts = factLines([
    ['Subject', subject],
    ['Version', `${version} (of ${served.versions.join(', ')})`],
    ['Id', String(id)],
    ['Format', schemaType],
    ['Compatibility', served.compatibility],
    ['Mode', served.mode],
    ...references.map((each) => ['Reference', `${each.name}=${each.subject}@${each.version}`] as const),
  ]);
  return { json: served, text: () => sections(isRaw ? '' : facts, text.split(/\r?\n/).map(printable).join('\n')) };
}

function verdict(checked: CheckedSchema, file: string): VerbResult {
  const { subject, isCompatible, hasVersions, reasons } = checked;
  if (isCompatible)
    return done(
      checked,
      hasVersions ? `${file} is compatible with ${subject}` : `${file} is valid, and ${subject} has no version yet`,
    );
  const lines = [`${subject} would not take ${file}:`, ...reasons.map((reason) => `  ${reason}`)];
  return { json: checked, text: () => lines.map(printable).join('\n'), exitCode: ExitCode.failure };
}

async function bodyOf(file: string, options: FileOptions): Promise<object> {
  const { format = FORMATS[extname(file).toLowerCase()], reference: references, force } = options;
  const schema = withLineFeeds(await readTextFile(expandHome(file)));
  return { schema, schemaType: format?.toUpperCase(), references, force };
}

function parseVersion(text: string): number | undefined {
  return text === 'latest' ? undefined : parseWholeNumber(text);
}

function parseReference(text: string): object {
  const [, name, subject, version] = /^([^=]+)=(.+?)(?:@(\d{1,9}))?$/.exec(text) ?? [];
  if (name === undefined) throw new InvalidArgumentError('It must be like shop.Money=money, or shop.Money=money@2.');
  return { name, subject, ...(version !== undefined && { version: Number(version) }) };
}
