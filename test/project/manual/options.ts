/** Tables with the type, the default and the meaning of options, for the generated references. */
import type { Fields, Shape } from '../../../src/service/api/shape.ts';

export type OptionRow = readonly [name: string, type: string, fallback: string, meaning: string];

const TYPES = { int32: 'integer', int64: 'integer', any: 'any value', map: 'object', record: 'object' };

export function optionTable(noun: string, rows: readonly OptionRow[]): string {
  return table([noun, 'type', 'default', 'meaning'], rows);
}

export function table(headings: readonly string[], rows: readonly (readonly string[])[]): string {
  const lines = [headings, headings.map(() => '-'), ...rows];
  return lines.map((cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`).join('\n');
}

/** A description may end with `Default: VALUE.` Throws for an option that it does not explain. */
export function rowsOf(fields: Fields, required: readonly string[] = []): OptionRow[] {
  return Object.entries(fields).map(([name, shape]) => {
    const [meaning = '', stated] = (shape.about ?? '').split(/ ?Default: /);
    if (meaning === '') throw new Error(`The option ${name} has no description. Give it one with described().`);
    const implied = shape.kind === 'boolean' ? 'false' : 'none';
    const fallback = required.includes(name) ? 'required' : (stated?.replace(/\.$/, '') ?? implied);
    return [`\`${name}\``, typeOf(shape), escaped(fallback), escaped(meaning)];
  });
}

function typeOf(shape: Shape): string {
  if (shape.kind === 'enum') return shape.words.map((word) => `\`${word}\``).join(', ');
  if (shape.kind === 'either') return shape.choices.map(typeOf).join(' or ');
  if (shape.kind === 'list' && shape.of.kind === 'enum') return `list of ${typeOf(shape.of)}`;
  if (shape.kind === 'list') return `list of ${shape.of.kind === 'list' ? 'lists' : `${typeOf(shape.of)}s`}`;
  return shape.kind in TYPES ? TYPES[shape.kind as keyof typeof TYPES] : shape.kind;
}

export function escaped(text: string): string {
  return text.replace(/[*<\\]/g, '\\$&');
}
