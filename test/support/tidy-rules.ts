/**
 * The rules of style that no tool checks. Each looks at the text of one file and returns its findings with their lines.
 * Rules that a tool can check (format, types, sizes, imports, dead code) belong in that tool's configuration.
 */

export interface TidyRule {
  name: string;
  files: RegExp;
  /** One readable line for each finding; empty if the text is tidy. */
  find(text: string): string[];
}

const anySource = /\.(ts|tsx|js|cjs)$/;
const anyText = /\.(ts|tsx|css|js|cjs|md)$/;

const findMatch =
  (pattern: RegExp, finding: string) =>
  (line: string): string[] =>
    pattern.test(line) ? [finding] : [];

function eachLine(find: (line: string) => string[]): TidyRule['find'] {
  return (text) => text.split('\n').flatMap((line, at) => find(line).map((finding) => `line ${at + 1}: ${finding}`));
}

export const tidyRules: readonly TidyRule[] = [
  {
    name: 'a source opens with a comment that says what it is',
    files: anySource,
    find: (text) => (/^(#!.*\n)?\/[*/]/.test(text) ? [] : ['line 1: no opening comment']),
  },
  {
    name: 'a rule is switched off only with a reason',
    files: anySource,
    find: eachLine(findMatch(/(lint-disable|prettier-ignore)(?!.*(--|: )\s*\w)/, 'give the reason after --')),
  },
  {
    name: 'a test file runs its suites',
    files: /\.test\.ts$/,
    find: (text) => {
      const suites = text.matchAll(/^const (\w+) = suite\b/gm);
      const idle = [...suites].map((match) => match[1] ?? '').filter((name) => !text.includes(`\n${name}.run();`));
      const none = /(\.|^)run\(\);/m.test(text) ? [] : ['line 1: no suite is run'];
      return [...none, ...idle.map((name) => `line 1: the suite "${name}" is never run`)];
    },
  },
  {
    name: "no path of somebody's machine",
    files: anyText,
    find: eachLine(findMatch(/(^|[\s'"`(])\/(work|home|root|Users)\//, 'a path that exists on one machine only')),
  },
];
