/** `conclave call`: runs a command or a query of the user's state machine, or lists them. */
import type { Command } from 'commander';
import type { CallList } from '../../service/routes/machine-routes.js';
import { findBrokenJson, findUnsafeNumber, readArgument } from '../../text/call-arguments.js';
import { printableJson } from '../../text/printable.js';
import { asSentence } from '../../text/words.js';
import { CommandError, remark, usageError } from '../errors.js';
import { listing, type Column } from '../output/tables.js';
import { segment, ServiceError, type Remote } from './remote.js';
import type { VerbResult } from './verb-result.js';
import { verb, type AskRemote, type ParsedRemoteOptions } from './verbs.js';

const HELP = `
Examples:
  $ conclave call                         list the commands and queries
  $ conclave call deposit ann 5           a string and a number
  $ conclave call deposit '"42"' 5        a string that looks like a number
  $ conclave call open '{"owner":"ann"}'  an object
  $ conclave call deposit ann 5 --request-id payment-17

Each argument is read as JSON, or else as a string, and the result is printed as JSON. If your
code throws, its message goes to stderr, and the exit code is 1.`;

const COLUMNS: readonly Column<readonly [name: string, kind: string]>[] = [
  { heading: 'NAME', text: ([name]) => name },
  { heading: 'KIND', text: ([, kind]) => kind },
];

export function callCommand(ask: AskRemote): Command {
  return verb('call [name] [args...]', 'run a command or query of your state machine, or list them')
    .option('--request-id <id>', 'a repeat with this id has no second effect, and gets the first result')
    .addHelpText('after', HELP)
    .action((name: string | undefined, words: string[], options: ParsedRemoteOptions & { requestId?: string }) => {
      const args = words.map(readArgument);
      const problem = findUnsafeNumber(args);
      if (problem !== null) throw usageError(problem);
      const body = { args, requestId: options.requestId };
      const broken = findBrokenJson(words);
      ask(options, (remote, _print, takeOver) => {
        if (broken !== null) remark(takeOver().stderr, `${broken}, so it is sent as a string.`);
        return name === undefined ? listCalls(remote) : call(remote, name, body);
      });
    });
}

async function listCalls(remote: Remote): Promise<VerbResult> {
  const list = (await remote.get('/calls')) as CallList;
  const rows = [
    ...list.commands.map((name) => [name, 'command'] as const),
    ...list.queries.map((name) => [name, 'query'] as const),
  ];
  return { json: list, text: (style) => listing(COLUMNS, rows, style) };
}

async function call(remote: Remote, name: string, body: object): Promise<VerbResult> {
  const { result } = (await remote.send('POST', `/calls/${segment(name)}`, body).catch(withDetails)) as {
    result: unknown;
  };
  return { json: result, text: () => printableJson(result) };
}

function withDetails(error: unknown): never {
  if (!(error instanceof ServiceError)) throw error;
  const { at, requestId } = error.details;
  if (error.code === 'CallFailed' && typeof at === 'string')
    throw new CommandError(`${asSentence(error.message)} Thrown at ${at}`, error.exitCode);
  if (error.code === 'OutcomeUnknown' && typeof requestId === 'string')
    throw new CommandError(
      `${asSentence(error.message)} To repeat it safely, add --request-id ${requestId}`,
      error.exitCode,
    );
  throw error;
}
