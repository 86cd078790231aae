/** `conclave call`: runs a command or a query of the user's state machine, or lists them. */
import { isDeepStrictEqual } from 'node:util';
import type { Command } from 'commander';
import type { CallList } from '../../service/routes/machine-calls.ts';
import {
  declaredFor,
  findBrokenJson,
  findRespelledWord,
  findUnsafeNumber,
  jsonTypeOf,
  labelOf,
  listRespelledNumbers,
  readArgument,
  readArguments,
  type DeclaredArgument,
} from '../../base/text/call-arguments.ts';
import { printableJson } from '../../base/text/printable.ts';
import { asSentence } from '../../base/text/words.ts';
import { CommandError, remark, usageError } from '../errors.ts';
import { listing, type Column } from '../output/tables.ts';
import { segment, ServiceError, type Remote } from './remote.ts';
import type { VerbResult } from './verb-result.ts';
import { verb, type AskRemote, type ParsedRemoteOptions } from './verbs.ts';

const HELP = `
Examples:
  $ conclave call                         list the commands and queries
  $ conclave call deposit ann 5           a string and a number
  $ conclave call deposit '"42"' 5        a string that looks like a number
  $ conclave call open '{"owner":"ann"}'  an object
  $ conclave call -- deposit -ann 5       a string that begins with a dash
  $ conclave call deposit ann 5 --request-id payment-17

Each argument is read as JSON, or else as a string. One that the definition's args declare as a
string stays text, if the list of calls shows that type. Broken JSON is refused, and so is a
number such as 1.10 whose type is not declared. The result is printed as JSON. If your code
throws, its message goes to stderr, and the exit code is 1.`;

type Row = readonly [name: string, kind: string];

interface CallRequest {
  readonly name: string;
  readonly words: readonly string[];
  readonly requestId: string | undefined;
  /** Empty, or the query string of a local read. */
  readonly query: string;
}

interface CallOptions extends ParsedRemoteOptions {
  readonly requestId?: string;
  readonly local?: boolean;
}

const COLUMNS: readonly Column<Row>[] = [
  { heading: 'NAME', text: ([name]) => name },
  { heading: 'KIND', text: ([, kind]) => kind },
];

export function callCommand(ask: AskRemote): Command {
  return verb('call [name] [args...]', 'run a command or query of your state machine, or list them')
    .option('--request-id <id>', 'a repeat with this id has no second effect, and gets the first result')
    .option('--local', 'let a query read what one replica has applied, also without a leader or after a divergence')
    .addHelpText('after', HELP)
    .action((name: string | undefined, words: string[], options: CallOptions) => {
      const query = options.local === true ? '?consistency=local' : '';
      ask(options, (remote, _print, takeOver) => {
        if (name === undefined) return listCalls(remote, query);
        const warn = (text: string): void => remark(takeOver().stderr, text);
        return call(remote, { name, words, requestId: options.requestId, query }, warn).catch(withDetails);
      });
    });
}

async function listCalls(remote: Remote, query: string): Promise<VerbResult> {
  const list = (await remote.get(`/calls${query}`)) as CallList;
  const rows = [
    ...list.commands.map((name) => [name, 'command'] as const),
    ...list.queries.map((name) => [name, 'query'] as const),
  ];
  const text = ([name]: Row): string => declaredFor(name, list.args)?.map(labelOf).join(', ') ?? '…';
  const columns = list.args === undefined ? COLUMNS : [...COLUMNS, { heading: 'ARGUMENTS', text }];
  return { json: list, text: (style) => listing(columns, rows, style) };
}

/** The declared types cost a further read, so it asks for them only if a word is doubtful, or a schema refuses one. */
async function call(remote: Remote, request: CallRequest, warn: (text: string) => void): Promise<VerbResult> {
  const { words } = request;
  const isDoubtful = findRefusal(words) !== null || listRespelledNumbers(words).length > 0;
  const declared = isDoubtful ? await readDeclared(remote, request) : undefined;
  const args = readArguments(words, declared);
  const problem = findRefusal(words, declared);
  if (problem !== null) throw usageError(problem);
  for (const warning of listRespelledNumbers(words, declared)) warn(warning);
  return send(remote, request, args).catch(async (error: unknown) => {
    if (!(error instanceof ServiceError) || error.details['reason'] !== 'refusedArguments') throw error;
    // A refused call has not reached the log.
    const known = declared ?? (await readDeclared(remote, request));
    const typed = readArguments(words, known);
    const explain = (refusal: unknown): never => withQuotingAdvice(refusal, words, known);
    return isDeepStrictEqual(typed, args) ? explain(error) : send(remote, request, typed).catch(explain);
  });
}

/** A schema without a JSON Schema does not tell its type, so a word such as 17 may have been meant as a string. */
function withQuotingAdvice(
  error: unknown,
  words: readonly string[],
  declared: readonly DeclaredArgument[] = [],
): never {
  if (!(error instanceof ServiceError)) throw error;
  const word = words[declared.findIndex(({ name, types }) => name === error.details['argument'] && !types)];
  if (word === undefined || !['number', 'boolean', 'null'].includes(jsonTypeOf(readArgument(word)))) throw error;
  const advice = `To pass ${word} as a string, write it in both kinds of quotes: '"${word}"'`;
  throw new CommandError(`${asSentence(error.message)} ${advice}`, error.exitCode);
}

function findRefusal(words: readonly string[], declared?: readonly DeclaredArgument[]): string | null {
  const broken = findBrokenJson(words, declared);
  if (broken !== null) return `${broken}. Correct it, or write such a string in both kinds of quotes: '"[text]"'`;
  return findUnsafeNumber(readArguments(words, declared)) ?? findRespelledWord(words, declared);
}

/** Undefined also if the cluster does not respond, which the call itself reports. */
async function readDeclared(
  remote: Remote,
  { name, query }: CallRequest,
): Promise<readonly DeclaredArgument[] | undefined> {
  const list = (await remote.get(`/calls${query}`).catch(() => undefined)) as CallList | undefined;
  return declaredFor(name, list?.args);
}

async function send(remote: Remote, { name, requestId, query }: CallRequest, args: unknown[]): Promise<VerbResult> {
  const { result } = (await remote.send('POST', `/calls/${segment(name)}${query}`, { args, requestId })) as {
    result: unknown;
  };
  return { json: result, text: () => printableJson(result) };
}

function withDetails(error: unknown): never {
  if (!(error instanceof ServiceError)) throw error;
  const { at, requestId, reason } = error.details;
  if (error.code === 'CallFailed' && typeof at === 'string')
    throw new CommandError(`${asSentence(error.message)} Thrown at ${at}`, error.exitCode);
  if (error.code === 'OutcomeUnknown' && typeof requestId === 'string' && reason !== 'unknownGeneratedId')
    throw new CommandError(
      `${asSentence(error.message)} To repeat it safely, add --request-id ${requestId}`,
      error.exitCode,
    );
  throw error;
}
