/** Reads the users of Kafka clients from a file, whose name decides its format. No error or warning has a password. */
import { extname } from 'node:path';
import { parseJson } from '../../base/input/json.ts';
import { BROKER_SECTION, optionsOf, readJaas } from '../../kafka/client/jaas-config.ts';
import { usageError } from '../errors.ts';
import { readTextFile } from './text-file.ts';

interface Report {
  readonly refuse: (line: number, problem: string) => never;
  readonly warn: (line: number, doubt: string) => void;
}

type Entry = readonly [name: string, password: string, line: number];

const OTHER_FORMATS =
  'For any other name or password, use a file named .json or .yaml. A JAAS file must be named .conf or .config.';

const JSON_STRING = /"(?:[^"\\\0-\x1f]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*"/.source;
const JSON_VALUE = String.raw`(?:${JSON_STRING}|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null)`;
/** Matches the longest prefix that can begin a JSON map of users. The errors of `JSON.parse` often lack a position. */
const VALID_JSON_START = new RegExp(
  String.raw`^\s*(?:\{\s*(?:${JSON_STRING}\s*:\s*${JSON_VALUE}\s*,\s*)*(?:${JSON_STRING}\s*(?::\s*(?:${JSON_VALUE}\s*(?:\}\s*)?)?)?)?)?`,
);

/** Returns the password of each user. Rejects with a usage `CommandError`. */
export async function readUsers(path: string, warn: (line: string) => void): Promise<Record<string, string>> {
  const text = (await readTextFile(path)).replace(/\r\n?/g, '\n');
  const report: Report = {
    refuse(line, problem) {
      throw usageError(`${path}:${line}: ${problem}`);
    },
    warn: (line, doubt) => warn(`${path}:${line}: ${doubt}`),
  };
  const ending = extname(path).toLowerCase();
  if (ending === '.conf' || ending === '.config') return usersInJaas(text, path, report);
  if (ending === '.json' && parseJson(text) === undefined)
    report.refuse(
      (VALID_JSON_START.exec(text)?.[0] ?? '').split('\n').length,
      'The file must be valid JSON, with each name and password in straight double quotes: { "NAME": "PASSWORD" }.',
    );
  const isYaml = ['.json', '.yaml', '.yml'].includes(ending);
  const entries = isYaml ? await entriesInYaml(text, ending === '.json', report) : entriesInLines(text, report);
  if (entries.length === 0) throw usageError(`${path}: The file must name at least one user, with a password.`);
  return checked(entries, report);
}

function checked(entries: readonly Entry[], { refuse, warn }: Report): Record<string, string> {
  const users = new Map<string, string>();
  for (const [name, password, line] of entries) {
    if (name === '' || password === '') refuse(line, 'Each user must have a name and a password.');
    if (users.has(name)) refuse(line, `User "${name}" appears twice.`);
    if (/^(?:sasl\.|kafka_\w+_)?passwords?$/i.test(name)) {
      refuse(line, `The name and the password must be on one line. As written, "${name}" would be a user name.`);
    }
    if (/^(?:\$(?:apr1|2[aby]|[156])\$.{20}|\{SHA\}.{28})/.test(password)) {
      refuse(line, 'The line must contain the password itself, not its hash.');
    }
    if (/\p{Cf}/u.test(name + password)) warn(line, 'the name or the password contains an invisible character');
    users.set(name, password);
  }
  return Object.fromEntries(users);
}

function usersInJaas(text: string, path: string, { refuse }: Report): Record<string, string> {
  const modules = text.includes('user_') ? readJaas(text, refuse) : [];
  const options = optionsOf(modules.filter(({ section }) => section === null || BROKER_SECTION.test(section)));
  const users = [...options].flatMap(([name, password]) =>
    name.startsWith('user_') ? [[name.slice('user_'.length), password] as const] : [],
  );
  if (users.length > 0) return Object.fromEntries(users);
  throw usageError(
    `${path}: A JAAS file must name each user as user_NAME="PASSWORD", in the section KafkaServer if it has sections. For NAME:PASSWORD lines, name the file .txt.`,
  );
}

/** It reads JSON too, since `JSON.parse` would turn 1.10 into 1.1, and overlook a user who appears twice. */
async function entriesInYaml(text: string, isJson: boolean, { refuse }: Report): Promise<Entry[]> {
  const { isMap, isScalar, LineCounter, parseDocument } = await import('yaml');
  const lineCounter = new LineCounter();
  const lineOf = (offset = 0): number => lineCounter.linePos(offset).line;
  const refuseAt = (offset?: number): never =>
    refuse(lineOf(offset), 'Each user must have the form "NAME": "PASSWORD", in straight quotes.');
  const { contents, errors, warnings } = parseDocument(text, { schema: 'failsafe', uniqueKeys: false, lineCounter });
  // The parser's messages quote the file.
  for (const { pos } of [...errors, ...warnings]) refuseAt(pos[0]);
  if (contents === null) return [];
  if (!isMap(contents)) return refuseAt(contents.range[0]);
  return contents.items.map(({ key, value }) => {
    const offset = isScalar(key) ? key.range[0] : contents.range[0];
    if (!isScalar(key) || !isScalar(value) || /^[“”„‘’|>]/.test(text.charAt(value.range[0]))) return refuseAt(offset);
    if (value.anchor !== undefined)
      refuse(lineOf(offset), 'YAML reads a word that begins with & as an anchor. Put the password in straight quotes.');
    const isNull = isJson && text.startsWith('null', value.range[0]);
    return [String(key.value), isNull ? '' : String(value.value), lineOf(offset)];
  });
}

function entriesInLines(text: string, { refuse, warn }: Report): Entry[] {
  return text.split('\n').flatMap((written, index): Entry[] => {
    const content = written.trim();
    if (content === '' || content.startsWith('#')) return [];
    const line = index + 1;
    const [, name, password] = /^([^:{="'“”„‘’\s]+):(\S.*)$/s.exec(content) ?? [];
    if (name === undefined || password === undefined)
      return refuse(
        line,
        `The line must be NAME:PASSWORD, with no blank after the colon, and no {, =, quote or blank in the name. ${OTHER_FORMATS}`,
      );
    if (/\s#|^(["']).*\1$/.test(password))
      warn(line, 'the password is the whole rest of this line, with its quotes and #');
    return [[name, password, line]];
  });
}
