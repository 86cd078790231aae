/**
 * Fills in the parts of the manual that come from the code. A page asks for one with a comment:
 * - `<!-- generated: NAME -->`, up to `<!-- end -->`, for a reference of `REFERENCES`;
 * - `<!-- recipe: PATH -->`, before a code block, for a file of `test/recipes` without its opening comment.
 */
import { format } from 'oxfmt';
import { must } from '../../../src/base/errors/assert.ts';
import type { Page } from '../../support/project/pages.ts';
import { readProjectFile } from '../../support/project/repository.ts';
import { describeBrokerFlags, describeClusterFlags, describeCommands, describeKafkaCommands } from './commands.ts';
import { describeHelpers, describeLauncherOptions } from './helpers.ts';
import { describeKafkaRoutes, describeRoutes } from './routes.ts';

const REFERENCES: Readonly<Record<string, Readonly<Record<string, () => string>>>> = {
  'src/docs/reference/helpers.md': { helpers: describeHelpers },
  'src/docs/reference/launchers.md': { options: describeLauncherOptions },
  'src/docs/reference/command.md': {
    commands: describeCommands,
    'cluster-flags': describeClusterFlags,
    'kafka-commands': describeKafkaCommands,
    'broker-flags': describeBrokerFlags,
  },
  'src/docs/reference/http.md': { routes: describeRoutes, 'kafka-routes': describeKafkaRoutes },
};

const RECIPE_BLOCK = /^(<!-- recipe: (\S+) -->\n\n```\w+\n)[^]*?^```$/gm;
const OPENING_COMMENT = /^(?:\/\*\*[^]*?\*\/|"""[^]*?"""|(?:\/\/|#).*(?:\n(?:\/\/|#).*)*)\n+/;

export function hasGeneratedParts({ path, text }: Page): boolean {
  return path in REFERENCES || text.search(RECIPE_BLOCK) >= 0;
}

export function readRecipe(path: string): string {
  return must(readProjectFile(`test/recipes/${path}`), `the recipe ${path} exists`);
}

/** Returns the text of the page with current parts, formatted as `npm run fix` would. */
export async function withCurrentParts({ path, text }: Page): Promise<string> {
  let current = text.replace(
    RECIPE_BLOCK,
    (_, opening: string, recipe: string) => `${opening}${readRecipe(recipe).replace(OPENING_COMMENT, '')}\`\`\``,
  );
  for (const [name, describe] of Object.entries(REFERENCES[path] ?? {})) {
    const between = new RegExp(`(?<=<!-- generated: ${name} -->)(?:(?!<!--).)*(?=<!-- end -->)`, 's');
    if (!between.test(current)) throw new Error(`${path} lacks a marker of the part ${name}`);
    current = current.replace(between, () => `\n\n${describe()}\n\n`);
  }
  return (await format(path, current, { printWidth: 120, singleQuote: true })).code;
}
