/** Runs the scenarios of this folder in a project that has Conclave and one of Node's runners. */
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installWithNpm } from '../../../support/project/downloads.ts';
import { inRepository } from '../../programs.ts';
import { checkColumn } from '../column.ts';

const TIMEOUT_MS = 60_000;

function writeProject(
  folder: string,
  packages: Readonly<Record<string, string>> = { conclave: inRepository('.') },
): void {
  cpSync(inRepository('test/launchers/runners/node'), folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{}');
  mkdirSync(join(folder, 'node_modules'));
  for (const [name, path] of Object.entries({ kafkajs: inRepository('node_modules/kafkajs'), ...packages }))
    symlinkSync(path, join(folder, 'node_modules', name));
}

/** The entry is a copy, since through a link it would import the project's own Vitest. */
function installForVitest(conclave: string): void {
  for (const path of ['package.json', 'dist/library/vitest.js']) cpSync(inRepository(path), join(conclave, path));
  for (const path of ['fixture', 'vitest-events', 'vitest-fixtures'].map((name) => `dist/library/${name}.js`))
    symlinkSync(inRepository(path), join(conclave, path));
}

/** `hooks`: its `sequence.hooks`. Without packages to install, it is the project's own Vitest. */
export async function checkVitest(hooks: string, packages: string[] = []): Promise<void> {
  await checkColumn('vitest', async (run, folder) => {
    const home = packages.length === 0 ? inRepository('.') : await installWithNpm(...packages);
    writeProject(folder, { vitest: join(home, 'node_modules/vitest') });
    installForVitest(join(folder, 'node_modules/conclave'));
    // Vitest 3 would take the shared scenarios for an ES module.
    const server = '{ deps: { external: [/\\.cjs$/] } }';
    const settings = `include: ['in-vitest.mjs'], testTimeout: ${TIMEOUT_MS}, hookTimeout: ${TIMEOUT_MS}`;
    writeFileSync(join(folder, 'vitest.config.mjs'), `export default { test: { ${settings}, server: ${server} } };`);
    await run(folder, [process.execPath, 'node_modules/vitest/vitest.mjs', 'run', `--sequence.hooks=${hooks}`]);
  });
}

export async function checkJest(version: string): Promise<void> {
  await checkColumn('jest', async (run, folder) => {
    const jest = join(await installWithNpm(`jest@${version}`), 'node_modules/jest/bin/jest.js');
    writeProject(folder);
    const settings = ['--testMatch=**/in-jest.cjs', '--transform={}', `--testTimeout=${TIMEOUT_MS}`];
    await run(folder, [process.execPath, jest, ...settings]);
  });
}

export async function checkNodeTest(): Promise<void> {
  await checkColumn('node-test', async (run, folder) => {
    writeProject(folder);
    await run(folder, [process.execPath, '--test-reporter=spec', 'in-node-test.mjs']);
  });
}

export async function checkUvu(): Promise<void> {
  await checkColumn('uvu', async (run, folder) => {
    writeProject(folder, { conclave: inRepository('.'), uvu: inRepository('node_modules/uvu') });
    await run(folder, [process.execPath, 'in-uvu.mjs']);
  });
}
