/** Reads JSON from other tools field by field. Malformed input causes one `InvalidArgument` that names the field. */
import { invalid, messageOf } from '../../base/errors/errors.ts';
import { withoutMark } from '../../base/input/text-input.ts';
import { InputReader } from '../input-reader.ts';

/** `read`: receives the fields of the object. Throws `InvalidArgument`, with `details.line` for a syntax error. */
export function readJson<T>(text: string, read: (input: InputReader) => T): T {
  const input = new InputReader(requireJson(text));
  const value = read(input);
  if (input.problem !== undefined) throw invalid(input.problem);
  return value;
}

/** Throws `InvalidArgument`, with `details.line`. */
export function requireJson(text: string): unknown {
  try {
    return JSON.parse(withoutMark(text));
  } catch (error) {
    const message = messageOf(error);
    const position = /at position (\d+)/.exec(message)?.[1];
    const details = position === undefined ? {} : { line: text.slice(0, Number(position)).split('\n').length };
    throw invalid(`Invalid JSON: ${message}`, details);
  }
}

/** Throws for the first name that occurs twice. An earlier problem in `input` takes precedence. */
export function reportRepeated(input: InputReader, kind: string, names: readonly (string | number)[]): void {
  const seen = new Set<string | number>();
  for (const name of names) {
    if (seen.has(name)) throw invalid(input.problem ?? `The ${kind} ${JSON.stringify(name)} is listed more than once.`);
    seen.add(name);
  }
}
