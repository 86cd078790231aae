/** Reads the users of Kafka clients from a file: lines with a name and a password, JSON, or a broker's JAAS file. */
import { jaasOptions, unreadUserLine } from '../../kafka/client/jaas-config.js';
import { usageError } from '../errors.js';
import { readTextFile } from './text-file.js';

/** Both functions take a line number, and a sentence that contains no password. */
interface Report {
  readonly refuse: (line: number, problem: string) => never;
  readonly warn: (line: number, doubt: string) => void;
}

type Entry = readonly [name: string, password: string, line: number];
/** In `plain`, every character after the colon counts. */
type Form = 'plain' | 'yaml' | 'properties';

const AS_JSON = 'JSON can hold any name and password: { "NAME": "PASSWORD" }';
const JSON_TEXT = /"(?:[^"\\\p{Cc}]|[\x7f-\x9f]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*"/u.source;

/** Returns the password of each user. Rejects with a usage `CommandError`, which never contains a password. */
export async function readUsers(path: string, warn: (line: string) => void): Promise<Record<string, string>> {
  const written = (await readTextFile(path)).split(/\r\n|\r|\n/);
  const lines = written.map((line) => line.trim().replace(/^(?:#.*|(?:---|\.\.\.)(?:\s+#.*)?$)/, ''));
  const text = lines.join('\n');
  const report: Report = {
    refuse(line, problem) {
      throw usageError(`${path}:${line}: ${problem}`);
    },
    warn: (line, doubt) => warn(`${path}:${line}: ${doubt}`),
  };
  if (/LoginModule\s+(?:required|requisite|sufficient|optional)\b/i.test(text)) return usersInJaas(text, path);
  const entries = /^\s*[{[]\s*[{"]/.test(text) ? entriesInJson(text, report) : entriesInLines(lines, report);
  if (entries.length === 0)
    throw usageError(`${path}: The file must name at least one user, with a line NAME:PASSWORD.`);
  return checked(entries, report);
}

function checked(entries: readonly Entry[], { refuse, warn }: Report): Record<string, string> {
  const users = new Map<string, string>();
  for (const [name, password, line] of entries) {
    if (name === '' || password === '') refuse(line, 'The line must be NAME:PASSWORD.');
    if (users.has(name)) refuse(line, `User "${name}" appears twice.`);
    if (/^(?:sasl\.|kafka_\w+_)?passwords?$/i.test(name)) {
      refuse(line, `NAME:PASSWORD must be on one line. As written, "${name}" would be a user name.`);
    }
    if (/^(?:\$(?:apr1|2[aby]|[156])\$.{20}|\{SHA\}.{28})/.test(password)) {
      refuse(line, 'The line must contain the password itself, not its hash.');
    }
    if (/\p{Cf}/u.test(name + password)) warn(line, 'the name or the password contains an invisible character');
    users.set(name, password);
  }
  return Object.fromEntries(users);
}

/** Throws a usage `CommandError` if a user in a JAAS file would be overlooked. */
export function checkJaas(text: string, path: string): void {
  const line = unreadUserLine(text);
  if (line !== null) throw usageError(`${path}:${line}: The entry must be user_NAME="PASSWORD", with straight quotes.`);
}

function usersInJaas(text: string, path: string): Record<string, string> {
  checkJaas(text, path);
  // Other sections of the file, such as that for ZooKeeper, have users that are not Kafka's.
  const sections = text.split(/^(?=[\w.]+\s*\{)/m).filter((section) => /^(?:[\w.]+\.)?KafkaServer\b/i.test(section));
  const options = [...jaasOptions(sections.length > 0 ? sections.join('\n') : text)];
  const users = options.flatMap(([name, password]) =>
    name.startsWith('user_') ? [[name.slice(5), password] as const] : [],
  );
  if (users.length === 0) throw usageError(`${path}: A JAAS file must name each user as user_NAME="PASSWORD".`);
  return Object.fromEntries(users);
}

/**
 * Parses users from JSON by hand: `JSON.parse` would quote passwords in its errors, name no line, and overlook a user
 * who appears twice.
 */
function entriesInJson(text: string, { refuse }: Report): Entry[] {
  const field = new RegExp(`(?:^\\s*\\{|\\s*,)\\s*(${JSON_TEXT})\\s*:\\s*(${JSON_TEXT})`, 'guy');
  const entries: Entry[] = [];
  let line = 1;
  let end = 0;
  for (const [whole, name = '', password = ''] of text.matchAll(field)) {
    line = line + whole.split('\n').length - 1;
    end = end + whole.length;
    entries.push([JSON.parse(name) as string, JSON.parse(password) as string, line]);
  }
  if (text.slice(end).trim() === '}') return entries;
  const skipped = /^\s*[{,]?\s*/.exec(text.slice(end).trimEnd())?.[0] ?? '';
  return refuse(line + skipped.split('\n').length - 1, 'JSON must have the form { "NAME": "PASSWORD" }.');
}

function entriesInLines(lines: readonly string[], report: Report): Entry[] {
  const form = formOf(lines, report);
  return lines.flatMap((text, index): Entry[] => {
    if (text === '') return [];
    const line = index + 1;
    const end = text.search(form === 'properties' ? /[:=]/ : /:/);
    const name = text.slice(0, Math.max(0, end));
    const rest = text.slice(end + 1);
    if (/^(?:[-!]\s|export\s|\/\/|[;{[])/.test(name)) {
      report.refuse(line, 'The line must be NAME:PASSWORD with nothing before it, or a comment that begins with #.');
    }
    const user = name.trim().replace(/^(["'])(.*)\1$/, '$2');
    if (/[\s=]/.test(user)) report.warn(line, 'the name of this user contains a space or =');
    const isExact = form === 'plain' && name === name.trim();
    const password = isExact ? rest : valueOf(rest.trim(), form, (problem) => report.refuse(line, problem));
    if (form !== 'yaml' && password === (isExact ? rest : rest.trim()) && /^\s|\s#|^(["']).*\1$/.test(password)) {
      report.warn(line, 'the password is the whole rest of this line, with its spaces, quotes and #');
    }
    return [[user, password, line]];
  });
}

function formOf(lines: readonly string[], { refuse }: Report): Form {
  const all = (pattern: RegExp): boolean => lines.every((line) => line === '' || pattern.test(line));
  const first = lines.findIndex((line) => line !== '');
  if (all(/^[^:=]*(?:\s=|=\s*["'])/) || !all(/:/)) return 'properties';
  if (all(/^[^:]*=/))
    refuse(first + 1, `The line could mean NAME=PASSWORD or NAME:PASSWORD, so it needs quotes. ${AS_JSON}`);
  return all(/^[^:]*:(?:\s|$)/) ? 'yaml' : 'plain';
}

/** Removes quotes, and a comment that follows them or an unquoted YAML value. */
function valueOf(text: string, form: Form, refuse: (problem: string) => never): string {
  const unclear = (): never => refuse(`The password must be a single word, or a string in straight quotes. ${AS_JSON}`);
  if (/^[“”„‘’]/.test(text)) unclear();
  if (form === 'yaml') return yamlValueOf(text) ?? unclear();
  const [, quote, value = text] = /^(["'])(.*?)\1(?:\s+#.*)?$/.exec(text) ?? [];
  if (quote === undefined && /^["']/.test(text)) unclear();
  // The value is ambiguous: Java would read the backslash as an escape, and other tools would not.
  if (quote !== "'" && /\\(?:[\\:=#!" ]|u[\da-f]{4}|$)/i.test(value)) {
    refuse(`The password must not contain backslash escapes. ${AS_JSON}`);
  }
  return value;
}

/**
 * Returns null unless the YAML value is a single-line string. What YAML does not allow at all, such as `@a`, stays as
 * it is.
 */
function yamlValueOf(text: string): string | null {
  const [, double, single] = new RegExp(`^(?:(${JSON_TEXT})|'((?:''|[^'])*)')(?:\\s+#.*)?$`, 'u').exec(text) ?? [];
  if (double !== undefined) return JSON.parse(double) as string;
  if (single !== undefined) return single.replaceAll("''", "'");
  const word = text.replace(/\s#.*/, '').trimEnd();
  return /^(?:["'#]|[&!]\S*\s|(?:[|>][-+\d]*|\[.*\]|\{.*\}|~|null)$)/.test(word) ? null : word;
}
