/** Finds and replaces the text of a planted defect. Any whitespace matches any other, so the formatter may wrap it. */
import { assert } from '../../src/base/errors/assert.ts';

const patternOf = (text: string): RegExp =>
  new RegExp(
    text
      .split(/\s+/)
      .map((word) => RegExp.escape(word))
      .join('\\s+'),
    'g',
  );

export const countText = (source: string, text: string): number => source.match(patternOf(text))?.length ?? 0;

export function withDefectText(source: string, defect: Record<'name' | 'text' | 'replacement', string>): string {
  assert(countText(source, defect.text) === 1, `the code no longer reads as the defect "${defect.name}" expects`);
  return source.replace(patternOf(defect.text), () => defect.replacement);
}
