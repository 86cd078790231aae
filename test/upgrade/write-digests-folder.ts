/**
 * Writes the fixture of `digests-folder.test.ts`, with the first build whose envelopes have times:
 *
 *     node test/upgrade/write-digests-folder.ts FIXTURE_FILE
 *
 * Its snapshot comes from a table of two results, since a full one would take megabytes.
 */
import fs from 'node:fs';
import { gzipSync } from 'node:zlib';
import { packPayloads } from '../../src/consensus/raft/entries.ts';
import { sealRules } from '../../src/consensus/state-machine/envelope.ts';
import { RULES_WITH_TIMES } from '../../src/base/versions/envelope-rules.ts';
import { createReplicatedState } from '../../src/consensus/state-machine/exactly-once.ts';
import { hostUserMachine } from '../../src/consensus/state-machine/user-machine.ts';
import { encodeBatch } from '../../src/etcd/log/layout.ts';
import { saveContent } from '../../src/offline/copy-snapshot.ts';
import { makeCluster } from '../../src/offline/make-cluster.ts';
import { BOOTSTRAP, opening, seal } from '../consensus/state-machine/replicated-tester.ts';
import { withCluster } from '../support/clusters.ts';
import createCounter from '../support/machines/counter-machine.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { keepFiles, type DigestsFixture } from './fixture.ts';

const [file = ''] = process.argv.slice(2);
const unixSeconds = Math.floor(Date.now() / 1_000);
const limits = { outcomes: 2, digests: 100 };
const state = createReplicatedState(hostUserMachine(createCounter()), BOOTSTRAP, { requestIds: limits });
const writes = [500, 300, 100, 50, 0].map((age, position) =>
  seal({
    session: 1,
    sequence: position + 1,
    command: '\x01',
    requestId: `age-${age}`,
    unixSeconds: unixSeconds - age,
  }),
);
state.applyRuns([{ firstIndex: 1, term: 1, ...packPayloads([opening(1), ...writes]) }]);

await withDataDir(async (dataDir) => {
  await makeCluster(
    dataDir,
    { nodes: 1, stateMachine: 'counter' },
    {
      index: state.appliedIndex,
      term: 1,
      save: (disk, folder, header) => saveContent(disk, folder, header, state.capture().serialize()),
    },
  );
  const stateMachine = new URL('../support/machines/counter-machine.ts', import.meta.url);
  await withCluster('writing', { dataDir, stateMachine }, (cluster) =>
    cluster.propose(Uint8Array.of(10), { requestId: 'in-log' }),
  );
  const line = { firstIndex: 1, term: 1, batch: 'first', previous: '', writer: 'upgrade', changesRules: true };
  const batch = encodeBatch({ ...line, ...packPayloads([sealRules(RULES_WITH_TIMES)]) }, 'counter');
  const fixture: DigestsFixture = {
    files: keepFiles(dataDir),
    unixSeconds,
    batch: Buffer.from(batch).toString('base64'),
  };
  fs.writeFileSync(file, gzipSync(JSON.stringify(fixture), { level: 9 }));
});
