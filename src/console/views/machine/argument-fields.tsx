/** The fields for a call's arguments: one for each that the definition declares, or else one with a line for each. */
import type { JSX } from 'preact';
import {
  findBrokenJson,
  findRespelledWord,
  findUnsafeNumber,
  labelOf,
  listRespelledNumbers,
  readArguments,
  type DeclaredArgument,
} from '../../../base/text/call-arguments.ts';
import { ApiFailure } from '../../api.ts';
import { TextField } from '../../components/fields.tsx';

/** What was typed, by the argument's name. Null is the field with lines. */
export type ArgumentTexts = ReadonlyMap<string | null, string>;

interface ArgumentFieldsProps {
  readonly declared: readonly DeclaredArgument[] | undefined;
  readonly texts: ArgumentTexts;
  readonly onText: (name: string | null, text: string) => void;
}

export function ArgumentFields({ declared, texts, onText }: ArgumentFieldsProps): JSX.Element {
  const field = (name: string | null, label: string, kind: 'line' | 'lines'): JSX.Element => (
    <TextField
      key={name}
      name={label}
      kind={kind}
      value={texts.get(name) ?? ''}
      onValue={(text) => onText(name, text)}
    />
  );
  const words = wordsOf(texts, declared);
  const warnings = findRespelledWord(words, declared) === null ? listRespelledNumbers(words, declared) : [];
  return (
    <>
      {declared === undefined && field(null, 'Arguments, one on each line', 'lines')}
      {declared?.map((each) =>
        field(each.name, labelOf(each), each.types?.includes('object') === true ? 'lines' : 'line'),
      )}
      {warnings.map((warning) => (
        <p key={warning} class="note warn sentence">
          {withoutShell(warning)}
        </p>
      ))}
    </>
  );
}

/** Throws an `ApiFailure` for text that would not arrive as it was meant. */
export function argumentsIn(texts: ArgumentTexts, declared: readonly DeclaredArgument[] | undefined): object {
  const words = wordsOf(texts, declared);
  const broken = findBrokenJson(words, declared);
  if (broken !== null) {
    const advice =
      declared === undefined
        ? 'Write an object or an array on one line, and such a string in double quotes.'
        : 'Write such a string in double quotes.';
    throw new ApiFailure('InvalidArgument', `${broken}. ${advice}`);
  }
  const args = readArguments(words, declared);
  const problem = findUnsafeNumber(args) ?? findRespelledWord(words, declared);
  if (problem !== null) throw new ApiFailure('InvalidArgument', withoutShell(problem));
  const given = (declared ?? []).flatMap(({ name, optional }, position) =>
    optional && (words[position] ?? '') === '' ? [] : [[name, args[position]] as const],
  );
  // Only names can skip an argument, but an array also works while two versions order them differently.
  return declared === undefined || given.length === args.length ? args : Object.fromEntries(given);
}

/** The command gives the same advice, but there the quotes must get past a shell. */
function withoutShell(advice: string): string {
  return advice
    .replace(/both kinds of quotes: '(.*)'$/, 'double quotes: $1')
    .replace(', and keep its quotes from the shell', '');
}

function wordsOf(texts: ArgumentTexts, declared: readonly DeclaredArgument[] | undefined): string[] {
  return declared === undefined ? linesOf(texts.get(null) ?? '') : fieldsOf(texts, declared);
}

/** An empty line is an empty string. The last line break begins no further line. */
function linesOf(text: string): string[] {
  return text === '' ? [] : text.replace(/\n$/, '').split('\n');
}

/** Leaves out the optional arguments at the end whose fields are empty. */
function fieldsOf(texts: ArgumentTexts, declared: readonly DeclaredArgument[]): string[] {
  const words = declared.map(({ name }) => texts.get(name) ?? '');
  return words.slice(0, declared.findLastIndex(({ optional }, position) => !optional || words[position] !== '') + 1);
}
