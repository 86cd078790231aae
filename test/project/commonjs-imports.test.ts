/** Imports that TypeScript has compiled to CommonJS, as it does for Jest. */
import { fileURLToPath } from 'node:url';
import { API, ModuleKind } from 'typescript/sync';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { runProgram } from '../support/project/installed-package.ts';

const test = suite('imports under CommonJS');
const root = fileURLToPath(new URL('../../', import.meta.url));
const compilerOptions = { module: ModuleKind.CommonJS };

const EXPORTS = {
  conclave: 'startCluster',
  'conclave/testing': 'simulate',
  'conclave/state-machine': 'defineStateMachine',
  'conclave/serve': 'serve',
  'conclave/jest': 'testCluster',
  'conclave/node-test': 'testCluster',
  'conclave/uvu': 'testCluster',
  'conclave/testcontainers': 'KafkaContainer',
};

for (const [entry, name] of Object.entries(EXPORTS)) {
  test(`${entry} has a default, a named and a namespace import, which all see a spy`, async () => {
    const source = `
      import whole, { ${name} } from '${entry}';
      import * as namespace from '${entry}';
      console.log(typeof whole.${name}, typeof ${name}, Object.keys(namespace).includes('default'));
      namespace.${name} = 'spy';
      console.log(whole.${name}, ${name});`;
    using compiler = new API();
    const { outputText } = compiler.transpileModule(source, { compilerOptions });
    const { stdout } = await runProgram(root, process.execPath, ['--no-experimental-require-module', '-e', outputText]);
    assert.is(stdout, 'function function false\nspy spy\n');
  });
}

test.run();
