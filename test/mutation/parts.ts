/** The parts of the code that have mutation tests, and the test files that each is tried against. */
import { readdirSync } from 'node:fs';
import { readProjectFile, repositoryRoot } from '../support/project/repository.ts';
import { findTestFiles } from '../test-files.ts';

export interface Part {
  readonly folder: string;
  /** The names of the mutated files. By default, all of the folder. */
  readonly files?: readonly string[];
  /** The beginnings of paths below `test`. */
  readonly tests: readonly string[];
}

export const RAFT_CORE: Part = { folder: 'src/consensus/raft', tests: ['consensus/raft/'] };

export const PARTS: readonly Part[] = [
  RAFT_CORE,
  {
    folder: 'src/consensus/state-machine',
    tests: [
      'consensus/state-machine/',
      'consensus/node/',
      'cluster/kafka/parts/stalls',
      'simulation/etcd-readers',
      'consensus/client/sessions',
      'metadata/store/packed-results',
      'definitions/versions',
      'definitions/watch',
      'upgrade/change-of-rules',
    ],
  },
  {
    folder: 'src/consensus/node',
    tests: ['consensus/node/', 'simulation/seeds', 'simulation/etcd-readers', 'simulation/etcd-snapshots'],
  },
  { folder: 'src/etcd/log', tests: ['etcd/log/', 'simulation/etcd-', 'consensus/node/result-check'] },
  {
    folder: 'src/offline',
    // The others are shells around `node:fs`, or only print.
    files: [
      'compare-snapshots',
      'merge-logs',
      'recover',
      'repair',
      'stored-cluster',
      'stored-state',
      'surviving-log',
      'verify-folder',
    ],
    tests: ['offline/decisions/', 'offline/merge-logs'],
  },
  { folder: 'src/service/http', files: ['guards', 'drain'], tests: ['service/http/'] },
];

/** The switch that activates a mutant reaches no other thread or process. */
const LEAVES_THE_THREAD =
  /\b(start(Test)?Cluster|with(Shared)?Cluster|runInProcess|searchDefect|new Worker|child_process)\b/;

/** The paths of a part's mutated files, from the root of the repository. */
export function listSources({ folder, files }: Part): string[] {
  const names = files?.map((name) => `${name}.ts`) ?? readdirSync(new URL(folder, repositoryRoot));
  return names.filter((name) => name.endsWith('.ts')).map((name) => `${folder}/${name}`);
}

/** Only files that CI runs count, since a defect should not have to wait for the proof. */
export function listTests({ tests }: Part): string[] {
  return findTestFiles()
    .filter(({ path, isProof }) => !isProof && tests.some((start) => path.startsWith(start)))
    .map(({ path }) => `test/${path}`)
    .filter((path) => !LEAVES_THE_THREAD.test(readProjectFile(path) ?? ''));
}
