/** Reads the users of Kafka clients from a file: lines with a name and a password, JSON, or a broker's JAAS file. */
import { jaasOptions } from '../../kafka/client/jaas-config.js';
import { usageError } from '../errors.js';
import { readTextFile } from './text-file.js';

type Users = Map<string, string>;

/** Returns the password of each user. Rejects with a usage `CommandError`, which never contains a password. */
export async function readUsers(path: string): Promise<Record<string, string>> {
  const lines = (await readTextFile(path)).split(/\r\n|\r|\n/).map((line) => line.trim().replace(/^(?:#.*|---$)/, ''));
  const text = lines.join('\n').trim();
  let users: Users;
  if (/LoginModule\s+(?:required|requisite|sufficient|optional)\b/i.test(text)) users = usersInJaas(text, path);
  else users = /^\{\s*"/.test(text) ? usersInJson(text, path) : usersInLines(lines, path);
  if (users.size === 0) throw usageError(`${path}: it must name a user, with a line NAME:PASSWORD`);
  return Object.fromEntries(users);
}

function usersInJaas(text: string, path: string): Users {
  // Other sections of the file, such as that for ZooKeeper, have users that are not Kafka's.
  const sections = text.split(/^(?=[\w.]+\s*\{)/m).filter((section) => /^(?:[\w.]+\.)?KafkaServer\b/.test(section));
  const options = [...jaasOptions(sections.length > 0 ? sections.join('\n') : text)];
  const users = options.flatMap(([name, password]) =>
    name.startsWith('user_') ? [[name.slice(5), password] as const] : [],
  );
  if (users.length === 0) throw usageError(`${path}: a JAAS file must name each user as user_NAME="PASSWORD"`);
  return new Map(users);
}

function usersInJson(text: string, path: string): Users {
  let users: [string, unknown][] = [];
  try {
    users = Object.entries(JSON.parse(text) as object);
  } catch {
    // The message of the parser would quote the passwords.
  }
  if (users.length > 0 && users.every(([, password]) => typeof password === 'string')) return new Map(users) as Users;
  throw usageError(`${path}: JSON must have the form { "NAME": "PASSWORD" }`);
}

/**
 * In `NAME:PASSWORD`, every character of the password counts, since it may begin with a space or a quote. Only a file
 * that is written throughout like YAML or like properties has spaces and quotes around its passwords.
 */
function usersInLines(lines: readonly string[], path: string): Users {
  const filled = lines.filter((line) => line !== '');
  const hasColons = filled.every((line) => line.includes(':'));
  const isLoose = !hasColons || filled.every((line) => /^[^:]*:\s/.test(line));
  const users: Users = new Map();
  for (const [index, line] of lines.entries()) {
    if (line === '') continue;
    const end = line.search(hasColons ? /:/ : /[:=]/);
    const [name, rest] = [line.slice(0, Math.max(0, end)), line.slice(end + 1)];
    const password = isLoose || name !== name.trim() ? unquoted(rest) : rest;
    const user = unquoted(name);
    if (user === '' || password === '') throw usageError(`${path}:${index + 1}: must be NAME:PASSWORD`);
    if (users.has(user)) throw usageError(`${path}:${index + 1}: the user ${user} has two lines`);
    users.set(user, password);
  }
  return users;
}

function unquoted(text: string): string {
  return text.trim().replace(/^(["'])(.*)\1$/, '$2');
}
