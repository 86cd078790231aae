/** Finds and replaces the text of a planted defect. Any whitespace matches any other, so the formatter may wrap it. */
import { assert } from '../../src/base/errors/assert.ts';

/** The whitespace around the text is not part of the match, since a line break there may end a comment. */
function patternOf(text: string): RegExp {
  const words = text.trim().split(/\s+/);
  const inner = words.map((word) => RegExp.escape(word)).join('\\s+');
  return new RegExp(`${/^\s/.test(text) ? '(?<=\\s)' : ''}${inner}${/\s$/.test(text) ? '(?=\\s)' : ''}`, 'g');
}

export const countText = (source: string, text: string): number => source.match(patternOf(text))?.length ?? 0;

export function withDefectText(source: string, defect: Record<'name' | 'text' | 'replacement', string>): string {
  assert(countText(source, defect.text) === 1, `the code no longer reads as the defect "${defect.name}" expects`);
  return source.replace(patternOf(defect.text), () => defect.replacement);
}
