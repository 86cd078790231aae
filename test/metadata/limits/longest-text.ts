/** The longest texts that a rule accepts, with characters that are easily damaged by a conversion to bytes and back. */
import * as limits from '../../../src/metadata/limits.ts';
import { MAX_LONG } from '../../../src/metadata/settings/setting-values.ts';
import { TOPIC_SETTINGS } from '../../../src/metadata/settings/topic-settings.ts';
import type { Random } from '../../../src/base/random/random.ts';
import { drawChance, drawFraction, drawInteger } from '../../../src/base/random/random.ts';

/**
 * Plain characters, characters that JSON escapes, control characters, line ends, characters of two to four bytes, and
 * lone surrogates.
 */
const CHARACTERS = [
  'W',
  'z',
  '"',
  '\\',
  '\u0000',
  '\n',
  '\u007f',
  '\u2028',
  '\ufeff',
  'é',
  '€',
  '😀',
  '\ud800',
  '\udc00',
];
const LONGEST = 70_000;
/** Every reader copies an id of 32,767 characters many times, so most texts end at a lower limit. */
const LONGEST_SHARE = 0.1;
const LENGTHS = [0, 1, ...Object.values(limits).filter((limit) => limit > 1 && limit < LONGEST)].sort((a, b) => b - a);

const PORT = ':65535';
const REPLICA = '2147483647:2147483647';

/** Texts of `length` or slightly less. Some rules accept only certain forms. */
const FORMS: readonly ((length: number) => string)[] = [
  ...CHARACTERS.map((character) => (length: number) => character.repeat(length)),
  (length) => `${'h'.repeat(Math.max(1, length - PORT.length))}${PORT}`,
  (length) => `[${'1'.repeat(Math.max(1, length - PORT.length - 2))}]${PORT}`,
  (length) => `[fe80::1%${'z'.repeat(Math.max(1, length - PORT.length - 10))}]${PORT}`,
];

/** Values of settings: every default and choice, and the largest value of each type. */
export const SETTING_TEXTS: readonly string[] = [
  ...new Set([...TOPIC_SETTINGS.values()].flatMap(({ rule, default: usual }) => [usual, ...choicesOf(rule)])),
  String(MAX_LONG),
  '-2',
  '-1',
  '-0',
  '1',
  '+007',
  '1e-300',
  '0.0000001',
  ' TRUE ',
  '*',
  'compact , delete',
  longestList(),
];

function choicesOf(rule: object): readonly string[] {
  return 'choices' in rule ? (rule.choices as string[]) : [];
}

/** Distinct elements, up to the longest value that a setting may have. */
function longestList(): string {
  const count = Math.floor(limits.MAX_SETTING_LENGTH / (REPLICA.length + 1));
  return Array.from({ length: count }, (_, place) => `${2_147_483_647 - place}:2147483647`).join(',');
}

/** The longest text that `fits` accepts in a randomly drawn form, or else the value of a setting. */
export function longestText(fits: (text: string) => boolean, random: Random): string {
  const forms = FORMS.map((form) => ({ form, place: drawFraction(random) })).sort((a, b) => a.place - b.place);
  const lengths = drawChance(random, LONGEST_SHARE)
    ? LENGTHS
    : LENGTHS.filter((length) => length <= limits.MAX_PATTERN_LENGTH);
  for (const { form } of forms) {
    for (const length of lengths) {
      const text = form(length);
      if (text !== '' && fits(text)) return text;
    }
  }
  const settings = SETTING_TEXTS.filter(fits);
  return settings[drawInteger(random, 0, settings.length)] ?? '';
}
