/**
 * The wording of validation errors for operations that are applied from the log. Their results are kept in the session
 * table and written to snapshots. They keep this wording so that replaying a log gives the same snapshot bytes.
 */
const STORED_TERMS: Readonly<Record<string, string>> = {
  'a string': 'a text',
  strings: 'texts',
  'an integer': 'a whole number',
  integers: 'whole numbers',
  'an array': 'a list',
  arrays: 'lists',
};
const TERM = new RegExp(`\\b(?:${Object.keys(STORED_TERMS).join('|')})\\b`, 'g');

/** Strings longer than this are described by their length in error messages. */
export const SHOWN_LENGTH = 40;

/** The stored message for a field whose value `found` is not what `wanted` describes. */
export function storedProblem(subject: string, wanted: string, found: unknown): string {
  return `${subject} must be ${wanted.replace(TERM, (term) => STORED_TERMS[term] ?? term)}, not ${describe(found)}`;
}

function describe(value: unknown): string {
  if (value === undefined) return 'absent';
  if (value === null) return 'null';
  if (typeof value === 'string') {
    return value.length <= SHOWN_LENGTH ? JSON.stringify(value) : `a text of ${value.length} characters`;
  }
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  return Array.isArray(value) ? `a list of ${value.length}` : 'an object';
}
