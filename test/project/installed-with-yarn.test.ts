/**
 * The package under Yarn's Plug'n'Play, where no file of it is on the disk and `require` loads no ES module.
 * @proof It fetches Yarn, which installs the package and its dependencies.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { installWithNpm } from '../support/project/downloads.ts';
import { packed, runProgram } from '../support/project/installed-package.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';

const test = suite('installed with Yarn');

test('bench ops prints its table, and the thread of a broker can load its verifier of tokens', () =>
  withDataDir(async (folder) => {
    const program = join(
      await installWithNpm('@yarnpkg/cli-dist@4.19.0'),
      'node_modules/@yarnpkg/cli-dist/bin/yarn.js',
    );
    const yarn = (...words: string[]) => runProgram(folder, process.execPath, [program, ...words]);
    const settings = {
      nodeLinker: 'pnp',
      npmRegistryServer: (await runProgram(folder, 'npm', ['config', 'get', 'registry'])).stdout.trim(),
      enableGlobalCache: false,
      enableImmutableInstalls: false,
      enableScripts: false,
      enableTelemetry: false,
      // Yarn refuses a release for its first day, so the result would depend on the date.
      npmMinimalAgeGate: 0,
      globalFolder: join(folder, 'global'),
    };
    writeFileSync(join(folder, '.yarnrc.yml'), JSON.stringify(settings));
    writeFileSync(join(folder, 'yarn.lock'), '');
    const dependencies = { conclave: `file:${await packed('tarball')}` };
    writeFileSync(join(folder, 'package.json'), JSON.stringify({ private: true, dependencies }));
    await yarn('install');
    const brief = '--only getPartition --nodes 1 --clients 1 --warm-up-ms 500 --run-ms 200 --repeats 1'.split(' ');
    assert.match((await yarn('conclave', 'bench', 'ops', ...brief)).stdout, /getPartition .* µs/);
    const jose = "require(require('path').join(require.resolve('conclave'), '../../threads/jose.cjs'))";
    assert.is((await yarn('node', '-p', `typeof ${jose}.jwtVerify`)).stdout.trim(), 'function');
  }));

test.run();
