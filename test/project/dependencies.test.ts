/** The dependencies of the package: no script runs on install, and every user gets the tested versions. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { readProjectFile } from '../support/project/repository.ts';

interface LockedPackage {
  dependencies?: Record<string, string>;
  devDependencies?: Record<string, string>;
  hasInstallScript?: boolean;
}
type Lock = Readonly<Record<string, LockedPackage>>;

const { packages: lock } = JSON.parse(must(readProjectFile('package-lock.json'), 'it is committed')) as {
  packages: Lock;
};

/** Packages with a script that npm would run on install, found in the lock file and in each package.json. */
function findInstallScripts(packages: Lock): string[] {
  const runsScript = (path: string): boolean => {
    const text = readProjectFile(`${path}/package.json`);
    if (text === undefined) return false; // optional, for another platform
    const { scripts } = JSON.parse(text) as { scripts?: Record<string, string> };
    return scripts !== undefined && ['preinstall', 'install', 'postinstall'].some((name) => name in scripts);
  };
  return Object.keys(packages).filter(
    (path) => path !== '' && (packages[path]?.hasInstallScript === true || runsScript(path)),
  );
}

const dependencies = suite('dependencies');

dependencies('no installed package runs a script on install', () => {
  assert.equal(findInstallScripts(lock), []);
});

dependencies('an install script is seen in the lock file', () => {
  assert.equal(findInstallScripts({ '': {}, 'node_modules/absent': { hasInstallScript: true } }), [
    'node_modules/absent',
  ]);
});

dependencies('every version is exact, since npm ignores the lock file of an installed package', () => {
  const { '': root } = lock;
  const versions = Object.values({ ...root?.dependencies, ...root?.devDependencies });
  assert.equal(
    versions.filter((version) => !/^(npm:\w+@)?\d+\.\d+\.\d+$/.test(version)),
    [],
  );
});

dependencies("immer is only bundled, since npm would otherwise change the copy that a user's commands import", () => {
  assert.is(lock['']?.dependencies?.['immer'], undefined);
});

dependencies.run();
