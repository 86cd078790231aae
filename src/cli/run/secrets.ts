/** Keeps passwords out of reports and replay commands, which end up in the logs and artifacts of CI. */
import type { UpConfig } from '../up/up-config.js';
import type { Security } from '../up/broker-security.js';

const HIDDEN = '[hidden]';

const SECRET_WORD = String.raw`[\w.-]{0,99}(?:passw(?:or)?d|passphrase|secret|token|api[_.-]?key)[\w.-]{0,30}`;
const SECRET_NAME = new RegExp(`^(?:${SECRET_WORD}|.*\\.key)$`, 'i');
/** `password=x`, `"password": "x"` and `--password x`. A value such as `$WORD` only names a variable. */
const ASSIGNED = new RegExp(
  String.raw`((?<![\w.-])(?:--${SECRET_WORD} +|${SECRET_WORD}(?:=|\\?": *)))(?:(\\?["'])(?!\$).{0,999}?\2|(?![$"'\\-])[^\s,;&"']+)`,
  'gi',
);
const IN_JAAS = /(\buser_[\w.-]{1,99}=)(\\?")[^"]{0,999}?\2/g;
const IN_URL = /(:\/\/[^\s/:@]*:)[^\s/@]+@/g;
/** Shorter ones would hide ordinary words and numbers. */
const MIN_LENGTH = 3;

/** The passwords of the brokers, and the values of variables that are named like one. */
export function secretsOf(
  { config, security }: { config: UpConfig; security: Security },
  token: string | null,
  environment: NodeJS.ProcessEnv,
): string[] {
  const named = [...config.settings, environment].flatMap((values) => Object.entries(values));
  const found = named.flatMap(([name, value = '']) => [
    ...(SECRET_NAME.test(name) && !/^(\d{1,4}|true|false)$/i.test(value) ? [value] : []),
    ...(/jaas/i.test(name)
      ? Array.from(
          value.matchAll(/(?:password|user_\S+?)\s*=\s*(?:"([^"]*)"|([^\s;]+))/gi),
          (match) => match[1] ?? match[2] ?? '',
        )
      : []),
  ]);
  return [...found, ...Object.values(security.sasl?.users ?? {}), token ?? ''].filter(
    ({ length }) => length >= MIN_LENGTH,
  );
}

/** The returned function hides these secrets where they stand as a word, and whatever a text itself calls a password. */
export function createHider(secrets: readonly string[]): (text: string) => string {
  const patterns = secrets.toSorted((a, b) => b.length - a.length).map((each) => each.replace(/[^\w\s]/g, '\\$&'));
  const known = patterns.length === 0 ? null : new RegExp(`(?<![a-z\\d])(?:${patterns.join('|')})(?![a-z\\d])`, 'g');
  return (text) => {
    const named = text.includes('LoginModule') ? text.replace(IN_JAAS, `$1$2${HIDDEN}$2`) : text;
    const rest = known === null ? named : named.replace(known, HIDDEN);
    return rest.replace(IN_URL, `$1${HIDDEN}@`).replace(ASSIGNED, `$1$2${HIDDEN}$2`);
  };
}

/** The words of a command. The password `test` must not change `npm test`, so one that stands alone needs a flag before it. */
export function hiddenIn(words: readonly string[], hide: (text: string) => string): string[] {
  return words.map((word, at) => {
    const before = words[at - 1] ?? '';
    if (before.startsWith('--') && SECRET_NAME.test(before) && !word.startsWith('-')) return HIDDEN;
    return before.startsWith('-') || /[=:\s]/.test(word) ? hide(word) : word;
  });
}
