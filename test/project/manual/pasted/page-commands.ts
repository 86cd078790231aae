/** Reads what a reader pastes from a page into a shell, and the files that the page shows on the way. */
import { readCodeBlocks } from '../../../support/project/pages.ts';

export interface PageCommand {
  /** One command line, without its comment. */
  text: string;
  /** The `export` lines before it in its block. */
  exports: string[];
  /** The files that the page has shown so far, by name: blocks that begin with `// name.ts` or `// name.js`. */
  files: Record<string, string>;
}

/** The lines of a shell block, without comments and prompts. */
export function linesOf(script: string): string[] {
  return script
    .replaceAll('\\\n', ' ')
    .split('\n')
    .map((line) => line.replace(/^\$ |(^| +)#.*/g, ''))
    .filter((line) => line !== '');
}

/** The lines of all `sh` blocks that call `conclave`. Other blocks install or build, which the tests of packages do. */
export function readPageCommands(markdown: string): PageCommand[] {
  const files: Record<string, string> = {};
  return readCodeBlocks(markdown).flatMap(({ language, code }) => {
    const name = /^\/\/ ([\w.-]+\.m?[jt]s)\n/.exec(code)?.[1];
    if (name !== undefined) files[name] = code;
    const lines = language === 'sh' ? linesOf(code) : [];
    if (!lines.some((line) => /(^| )conclave [a-z]/.test(line))) return [];
    const isExport = (line: string): boolean => line.startsWith('export ');
    return lines.flatMap((text, at) =>
      isExport(text) ? [] : { text, exports: lines.slice(0, at).filter(isExport), files: { ...files } },
    );
  });
}
