/** Starts the ledger on a data folder, and kills itself during the upgrade. Arguments: FOLDER PARAMETERS MOMENT. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { builtFile } from '../../src/base/platform/built-files.ts';
import type * as library from '../../src/index.ts';
import { ledgerAt } from '../support/machines/ledger-machine.ts';
import { pause } from '../support/runtime/pause.ts';

// The bundle loads several times faster than its modules.
const { startCluster } = (await import(builtFile('library/index.js').href)) as typeof library;

/** `moment`: 'saving', 'saved', or the milliseconds after that, in which the upgrade is logged and applied. */
const [dataDir = '', parameters = '', moment = ''] = process.argv.slice(2);
const kill = () => process.kill(process.pid, 'SIGKILL');
const { renameSync } = fs;
fs.renameSync = (from, to) => {
  const isBackup = String(to).includes('before-version-');
  if (isBackup && moment === 'saving') kill();
  renameSync(from, to);
  if (isBackup && moment === 'saved') kill();
  if (isBackup) void pause(Number(moment)).then(kill);
};
syncBuiltinESMExports();
await startCluster({ dataDir, stateMachine: ledgerAt(parameters), proposalTimeoutMs: 120_000 });
kill();
