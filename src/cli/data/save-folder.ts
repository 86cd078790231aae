/** `conclave snapshot save --data`: backs up the folder of a stopped cluster. */
import { readMachine } from '../../cluster/machine-name.ts';
import { backUp } from '../../offline/back-up.ts';
import { printable, printableJson } from '../../base/text/printable.ts';
import { ExitCode } from '../errors.ts';
import { createProgress } from '../output/progress.ts';
import { coloursFor } from '../output/screen.ts';
import type { Terminal } from '../output/terminal.ts';
import type { SaveFolderRequest } from './snapshot-command.ts';
import { TimeLimit } from '../time-limit.ts';

/** Returns the exit code. */
export async function saveFolder(request: SaveFolderRequest, terminal: Terminal): Promise<number> {
  const { data: dataDir, file, output, timeoutMs } = request;
  const { stdout, stderr, environment, interrupt } = terminal;
  const module = request.stateMachine?.href;
  const stateMachine = module === undefined ? null : { module, name: (await readMachine(module, 'to be saved')).name };
  const progress = createProgress(stderr, coloursFor(stderr, environment));
  const onProgress = (index: number, lastIndex: number): void =>
    progress.begin(index < lastIndex ? `Replaying the log: entry ${index} of ${lastIndex}` : `Writing ${file}`);
  progress.begin(`Reading ${dataDir}`);
  const limit = timeoutMs === undefined ? null : new TimeLimit(timeoutMs, interrupt);
  const report = await backUp({ dataDir, stateMachine }, file, { signal: limit?.wait.signal ?? interrupt, onProgress })
    .catch((error: unknown) => {
      throw limit?.hasTimedOut(error) === true ? limit.error(progress.step, error) : error;
    })
    .finally(() => {
      limit?.end();
      progress.stop();
    });
  const summary = `${file} holds the state up to entry ${report.index}`;
  stdout.write(`${output === 'json' ? printableJson(report) : printable(summary)}\n`);
  return ExitCode.ok;
}
