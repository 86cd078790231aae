/** Reads the options of a JAAS configuration, the form in which Kafka's settings contain user names and passwords. */

/** Comments are matched too, so that an option in a comment does not count. */
const COMMENT_OR_OPTION =
  /\/\/.*|\/\*[^]*?\*\/|(?:(?<![\w$.@\u00a1-\ufefe-])([\w$.@\u00a1-\ufefe-]+)|"(user_[^"\n]*)")\s*=\s*(?:"((?:\\.|[^"\\])*)"|'((?:\\.|[^'\\])*)'|([^\s;"'“”„‘’][^\s;"']*)(?![^\s;]))/g;

const ESCAPED: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };

/** A value is in double quotes, in single quotes, or a single word. The name of the login module is ignored. */
export function jaasOptions(config: string): Map<string, string> {
  const options = new Map<string, string>();
  for (const [, bare, quoted, double, single, word] of config.matchAll(COMMENT_OR_OPTION)) {
    const name = bare ?? quoted;
    if (name !== undefined) options.set(name, word ?? unescaped(double ?? single ?? ''));
  }
  return options;
}

/**
 * The first line with a user that `jaasOptions` fails to parse, whose closing quote is missing, or whose password is
 * followed by another word. A backslash may continue the line, as in a properties file. Null if there is no such line.
 */
export function unreadUserLine(config: string): number | null {
  // What has been read is removed, but a user leaves an equals sign.
  const rest = config.replace(COMMENT_OR_OPTION, (read) =>
    /^user_[^"]*"[^"]*\n/.test(read) ? read : read.replace(/[^\r\n]/g, '') + (/^"?user_/.test(read) ? '=' : ''),
  );
  const lines = config.split(/\r\n|\r|\n/);
  const isUnread = (left: string, at: number): boolean =>
    /\buser_|["']|=\s*(?!\\\s*$)[^\s=,;}]/i.test(left) && /\buser_/i.test(lines[at] ?? '');
  const index = rest.split(/\r\n|\r|\n/).findIndex(isUnread);
  return index === -1 ? null : index + 1;
}

function unescaped(quoted: string): string {
  return quoted.replace(/\\([0-3][0-7]{2}|[0-7]{1,2}|.)/g, (_, escape: string) =>
    /^[0-7]/.test(escape) ? String.fromCharCode(parseInt(escape, 8)) : (ESCAPED[escape] ?? escape),
  );
}
