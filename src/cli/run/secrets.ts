/** Keeps passwords out of reports and replay commands, which end up in the logs and artifacts of CI. */
import { findPasswords } from '../../kafka/client/jaas-config.ts';
import type { UpConfig } from '../up/up-config.ts';
import type { Security } from '../up/broker-security.ts';

const HIDDEN = '[hidden]';

const SECRET = String.raw`passw(?:or)?d|passphrase|secret|token|api[_.-]?key|user\.info`;
/** Name suffixes that mark the location or a property of a secret, not the secret itself. */
const DESCRIBING = String.raw`file|path|dir|location|url|uri|endpoint|name|count|ms|timeout`;
const SECRET_WORD = String.raw`[\w.-]{0,99}(?:${SECRET})[\w.-]{0,30}(?<![_.-](?:${DESCRIBING}))`;
const SECRET_NAME = new RegExp(`^(?:${SECRET_WORD}|.*\\.key)$`, 'i');
/**
 * A name before a colon. It must end with the secret word, since a colon also follows file names, as in
 * `test_token.py:12`.
 */
const SECRET_FIELD = String.raw`[\w.-]{0,99}(?:${SECRET}|(?:secret|access)[_.-]?key)`;
/** Matches colour codes. Test runners colour names, quotes and even the parts of a value that differ. */
const COLOUR = new RegExp(String.raw`\x1b\[[\d;]{0,40}m`, 'g');
const QUOTE = String.raw`\\?["'${'`'}]`;
/** What a language puts between a name and its value. */
const SIGN = String.raw`(?:: \w{1,20}(?= =))? {0,40}(?:=>|:=|=(?!=)|:(?!:)) {0,40}`;
/** Matches a quoted value, except a variable reference such as `$WORD`. */
const QUOTED = String.raw`((?:\w{1,20}\(|[bru])?)(${QUOTE})(?!\$)(?:\\.|[^\\\n]){0,999}?\3`;
const PLAIN = String.raw`(?![$"'\\{[(<|>-]|(?:null|nil|None|undefined|true|false|str|\d{1,4})(?![\w-]))[^\s,;&"'})]+`;
const BEGINS = String.raw`(?<![\w.-])`;

/** Each pattern captures the text before the value as group 1, then the prefix and the quote of a quoted value. */
const ASSIGNMENTS: readonly RegExp[] = [
  // YAML, whose values may have blanks.
  String.raw`(^[\s-]{0,80}${SECRET_FIELD}: +)()()(?=${PLAIN})(?!\w+\(|[bru]["'])[^\r\n,]+$`,
  // `--password x` and `password=x`.
  String.raw`(${BEGINS}(?:--${SECRET_WORD} +|${SECRET_WORD}=))(?:${QUOTED}|(?![$"'\\-])[^\s,;&"']+)`,
  // `'password': 'x'`, `password = 'x'` and `('password', 'x')`.
  String.raw`(${BEGINS}(?:${SECRET_WORD}(?:${QUOTE})?\]?${SIGN}|${SECRET_FIELD}${QUOTE}, ?))${QUOTED}`,
  // `db_pass='x'` and `pass: 'x'`. Without quotes, that word mostly means something else.
  String.raw`((?<![a-z])(?:db)?pass(?:${QUOTE})?${SIGN})${QUOTED}`,
  // The second value of a comparison by pytest.
  String.raw`(${BEGINS}${SECRET_FIELD}: ['"]\[hidden\]['"] != )${QUOTED}`,
  // `{Password:x}`, `"password": x` and `password = x`.
  String.raw`((?<![\w.:/-])${SECRET_FIELD}(?:${QUOTE})?${SIGN})()()(?!\w+\(|[bru]["'])${PLAIN}`,
  String.raw`(<${SECRET_FIELD}>)()()[^<]{1,999}`,
  String.raw`(authorization\W{1,6}(?:Bearer|Basic) )()()[\w+/.=~-]+`,
].map((source) => new RegExp(source, 'gim'));
/** A quick filter that spares most lines the patterns above. */
const MENTIONS = new RegExp(`${SECRET}|key|pass|authorization`, 'i');
/** Matches Go struct fields such as franz-go's `Pass:`. It is case-sensitive, since Go's tests print `PASS: `. */
const IN_GO = /(Pass(?:word)?:)()("?)[^\s"}]+\3/g;
/** Output has only pieces of JAAS, often within a JSON string, so its reader cannot take them. */
const IN_JAAS = /(\buser_[\w.-]{1,99}=)(\\?")[^"]{0,999}?\2/g;
const IN_URL = /(:\/\/[^\s/:@]*:)[^\s/@]+@/g;
/**
 * A JSON Web Token, whose parts begin with `{` and a quote or white space, and the signed URL of Amazon MSK in base64
 * or as it is.
 */
const LOGIN_TOKEN =
  /(?<![\w-])(?:e[wy][AJko0][\w-]{7,65536}\.e[wy][AJko0][\w.-]+|aHR0cHM6Ly9rYWZrYS[\w-]+)|(?<=x-amz-signature\W{1,5})[\da-f]{64}/gi;
/** The password in a Go MySQL DSN. */
const IN_DSN = /:[^\s:@]{1,99}@(?=(?:tcp|unix)\()/g;
/** Finds password values, which a diff or a message may repeat without their name. */
const NAMED = /pass(?:word|wd|phrase)["'\]]{0,2} ?[:=] ?b?(["'])(\w[^\s"'\\]{5,99})\1/gi;
const MAX_LEARNED = 50;
/** The shortest secret to mask. Masking shorter ones would hide ordinary words and numbers. */
const MIN_LENGTH = 3;
/**
 * Common passwords of throw-away databases. Masking every occurrence would reveal them, so they are masked only where
 * the text labels them as a password.
 */
const ORDINARY =
  /^(?:tests?|testing|password|secret|postgres|mysql|redis|kafka|admin|root|guest|user|example|local|dev)$/i;
const LETTERS = /^[a-z]+$/i;

/** Whether the value of a setting with this name is a password, or has one in it. */
export function holdsSecret(name: string): boolean {
  return SECRET_NAME.test(name) || /jaas|jwks\.endpoint\.url$/i.test(name);
}

/** The passwords of the brokers, and the values of variables that are named like one. */
export function secretsOf(
  { config, security }: { config: Pick<UpConfig, 'settings'>; security: Security },
  token: string | null,
  environment: NodeJS.ProcessEnv,
): string[] {
  const named = [...config.settings, environment].flatMap((values) => Object.entries(values));
  const found = named.flatMap(([name, value = '']) => [
    ...((SECRET_NAME.test(name) || name.endsWith('_PASS')) && !/^(\d{1,4}|true|false)$/i.test(value) ? [value] : []),
    ...(/jaas/i.test(name) ? findPasswords(value) : []),
  ]);
  return [...found, ...Object.values(security.sasl?.users ?? {}), token ?? ''].filter(
    ({ length }) => length >= MIN_LENGTH,
  );
}

/**
 * The returned function hides these secrets where they stand as a word, and whatever a text itself calls a password.
 * A line in which it hides something loses its colours.
 */
export function createHider(secrets: readonly string[]): (text: string) => string {
  const learned = new Set<string>();
  let known = patternOf(secrets);
  return (text) => {
    const plain = text.replace(COLOUR, '');
    const before = learned.size;
    for (const { 2: value = '' } of plain.matchAll(NAMED))
      if (learned.size < MAX_LEARNED && !LETTERS.test(value)) learned.add(value);
    if (learned.size > before) known = patternOf([...secrets, ...learned]);
    const hidden = withoutSecrets(plain, known);
    if (plain === text) return hidden;
    const coloured = text.split('\n');
    const lines = plain.split('\n');
    return hidden
      .split('\n')
      .map((line, at) => (line === lines[at] ? coloured[at] : line))
      .join('\n');
  };
}

function patternOf(secrets: readonly string[]): RegExp | null {
  const patterns = secrets
    .filter((secret) => !ORDINARY.test(secret))
    .toSorted((a, b) => b.length - a.length)
    // A plain word is no password where it is part of a path or of a longer name.
    .map((each) => (LETTERS.test(each) ? String.raw`(?<![/\\._-])${each}(?![/\\_-]|\.\w|:\d)` : RegExp.escape(each)));
  return patterns.length === 0 ? null : new RegExp(`(?<![a-z\\d])(?:${patterns.join('|')})(?![a-z\\d])`, 'g');
}

function withoutSecrets(text: string, known: RegExp | null): string {
  const named = text.includes('LoginModule') ? text.replace(IN_JAAS, `$1$2${HIDDEN}$2`) : text;
  const rest = (known === null ? named : named.replace(known, HIDDEN))
    .replace(IN_URL, `$1${HIDDEN}@`)
    .replace(LOGIN_TOKEN, HIDDEN)
    .replace(IN_DSN, `:${HIDDEN}@`);
  if (!MENTIONS.test(rest)) return rest;
  return [...ASSIGNMENTS, IN_GO].reduce((all, pattern) => all.replace(pattern, `$1$2$3${HIDDEN}$3`), rest);
}

/**
 * Masks secrets in a command's arguments. A password that is a plain word must not change `mvn -q verify`, so it needs
 * its flag.
 */
export function hiddenIn(words: readonly string[], hide: (text: string) => string): string[] {
  return words.map((word, at) => {
    const before = words[at - 1] ?? '';
    if (before.startsWith('--') && SECRET_NAME.test(before) && !word.startsWith('-')) return HIDDEN;
    return LETTERS.test(word) && !/^-p$/i.test(before) ? word : hide(word);
  });
}
