/** The pages of the documentation, every Markdown file of the repository, and what tests need to read from them. */
import { must } from '../../../src/base/errors/assert.ts';
import { listProjectFiles, readProjectFile } from './repository.ts';

export interface Page {
  /** From the root of the repository. */
  path: string;
  text: string;
}

export interface CodeBlock {
  language: string;
  code: string;
  /** Of the opening fence, from 1. */
  line: number;
  /** What a comment before the block says: that it is a whole recipe, or a part of one. */
  quotes: 'recipe' | 'part of recipe' | null;
  /** The name of its file: from a first line such as `// bank.ts`, or from "Save this as `main.ts`" before it. */
  file: string | null;
}

const NAME_IN_CODE = /^\/\/ ([\w.-]+\.m?[jt]s)\n/;
const NAME_IN_TEXT = /save this as `([\w.-]+)`/i;

export function readPages(): Page[] {
  return listProjectFiles()
    .filter((path) => path.endsWith('.md'))
    .map((path) => ({ path, text: must(readProjectFile(path), `${path} was listed`) }));
}

export function readCodeBlocks(markdown: string): CodeBlock[] {
  return [...markdown.matchAll(/^```(\w*)\n([\s\S]*?)^```$/gm)].map((match) => {
    const linesBefore = markdown.slice(0, match.index).split('\n');
    const quotes = /^<!-- (recipe|part of recipe): /.exec(linesBefore.at(-3) ?? '')?.[1] ?? null;
    const [, language = '', code = ''] = match;
    const file = (NAME_IN_CODE.exec(code) ?? NAME_IN_TEXT.exec(linesBefore.at(-3) ?? ''))?.[1] ?? null;
    return { language, code, line: linesBefore.length, quotes, file } as CodeBlock;
  });
}

const withoutBlocks = (markdown: string): string => markdown.replace(/^```[\s\S]*?^```$/gm, '');

/** Targets of links and images, in Markdown and in HTML. Those with a scheme, such as `https:`, are left out. */
export function readLinks(markdown: string): string[] {
  const text = withoutBlocks(markdown).replace(/`[^`\n]*`/g, 'code');
  const targets = [...text.matchAll(/\]\(([^)\s]+)\)|(?:src|srcset|href)="([^"]+)"/g)];
  return targets.map((match) => match[1] ?? match[2] ?? '').filter((target) => !/^[a-z]+:/i.test(target));
}

/** The anchors that GitHub gives to the headings: `## What it is` is `what-it-is`, a second one `what-it-is-1`. */
export function readAnchors(markdown: string): string[] {
  const seen = new Map<string, number>();
  return [...withoutBlocks(markdown).matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) => {
    const anchor = heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N}_\- ]/gu, '')
      .replaceAll(' ', '-');
    const before = seen.get(anchor) ?? 0;
    seen.set(anchor, before + 1);
    return before === 0 ? anchor : `${anchor}-${before}`;
  });
}

/** The files that the guide to state machines shows, and on which other pages build: the bank and `tsconfig.json`. */
export function readSharedFiles(): Record<string, string> {
  const blocks = readCodeBlocks(readProjectFile('src/docs/guides/state-machine.md') ?? '');
  return Object.fromEntries(
    blocks.flatMap(({ file, code }) => (file !== null && /^(bank|tsconfig)\./.test(file) ? [[file, code]] : [])),
  );
}

/** Such a program needs a running service, so `remote/guide.test.ts` runs it. */
export function callsService({ code }: CodeBlock): boolean {
  return code.includes("await connect('http://127.0.0.1:7400')");
}
