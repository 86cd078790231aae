/** `npm run package -- [--out FOLDER] [NAME]...` writes the named packages, or all, and prints their paths. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { readOrExit, resolveFolder, tell } from './command.ts';
import { PACKAGES } from './list.ts';

const USAGE = `Usage: npm run package -- [--out FOLDER] [${[...PACKAGES.keys()].join(' | ')}]...`;

const { names, folder } = readOrExit(USAGE, () => {
  const { values, positionals } = parseArgs({ allowPositionals: true, options: { out: { type: 'string' } } });
  const unknown = positionals.find((name) => !PACKAGES.has(name));
  if (unknown !== undefined) throw new Error(`Unknown package "${unknown}".`);
  return {
    names: positionals.length === 0 ? [...PACKAGES.keys()] : positionals,
    folder: values.out === undefined ? 'dist/packages' : resolveFolder(values.out),
  };
});
const chosen = [...PACKAGES].filter(([name]) => names.includes(name));
const problems = new Set<string>();
tell(`Packing: ${chosen.map(([name]) => name).join(', ')}.`);
await Promise.all(
  chosen.map(async ([kind, make]) => {
    try {
      const { name, bytes } = await make();
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, name), bytes);
      tell(`Wrote the ${kind}: ${(bytes.length / 1e6).toFixed(1)} MB, after ${process.uptime().toFixed(1)} s.`);
      process.stdout.write(`${join(folder, name)}\n`);
    } catch (error) {
      tell(`Could not write the ${kind}.`);
      problems.add((error as Error).message);
    }
  }),
);
for (const problem of problems) tell(problem);
process.exitCode = problems.size === 0 ? 0 : 1;
