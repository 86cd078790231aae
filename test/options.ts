/** The command line of the test runner. */
import { existsSync } from 'node:fs';
import { relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

const USAGE = `Usage: npm test -- [OPTION]... [PATH]...

Runs the test files, without checking types. If they need the bundles, it first builds what has changed. A PATH is a
file, a folder, or any part of a test file's path. Without one, all files run except the long ones.

  -t, --name TEXT   run only the tests whose name contains TEXT, in any letter case
  -w, --watch       run again after each change
  -v, --verbose     also print the output of the files that pass
      --bail        stop at the first process with a failed test
      --all         also run the long files, as CI does
  -h, --help        print this help`;

export interface RunnerOptions {
  /** Each is a part of a path such as `test/cli/up/check.test.ts`. */
  readonly filters: readonly string[];
  readonly name: string | undefined;
  readonly watch: boolean;
  readonly verbose: boolean;
  readonly bail: boolean;
  readonly all: boolean;
}

const root = fileURLToPath(new URL('../', import.meta.url));

/** Ends the process after `--help` or a wrong option. */
export function readOptions(): RunnerOptions {
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: {
        name: { type: 'string', short: 't' },
        watch: { type: 'boolean', short: 'w', default: false },
        verbose: { type: 'boolean', short: 'v', default: false },
        bail: { type: 'boolean', default: false },
        all: { type: 'boolean', default: false },
        help: { type: 'boolean', short: 'h', default: false },
      },
    });
    if (!values.help) return { ...values, name: values.name, filters: positionals.map(toFilter) };
    console.log(USAGE);
    process.exit(0);
  } catch (error) {
    console.error(`${(error as Error).message.split('. ', 1)[0]}.\n\n${USAGE}`);
    process.exit(2);
  }
}

/** The options that a run after a change gets. */
export function toArguments({ filters, name, verbose, bail, all }: RunnerOptions): string[] {
  const flags = [name !== undefined && `--name=${name}`, verbose && '--verbose', bail && '--bail', all && '--all'];
  return [...flags.filter((flag) => flag !== false), '--', ...filters];
}

/** A path to a test becomes relative to the root. Any other argument stays as it is. */
function toFilter(argument: string): string {
  // npm runs a script in the root, and names the folder in which the user called it.
  for (const folder of [process.cwd(), process.env['INIT_CWD'] ?? root]) {
    const path = resolve(folder, argument);
    const filter = relative(root, path).replaceAll(sep, '/');
    if (existsSync(path) && /^test(\/|$)/.test(filter)) return filter.endsWith('.ts') ? filter : `${filter}/`;
  }
  return argument;
}
