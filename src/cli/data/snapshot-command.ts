/** The arguments and options of `conclave snapshot`. */
import { Command, Option } from 'commander';
import { usageError } from '../errors.ts';
import { countUpTo, dataOption, outputOption, stateMachineOption, type OutputFormat } from '../options.ts';
import { saveRunning } from '../remote/save-snapshot.ts';
import { done } from '../remote/verb-result.ts';
import { remoteRequest, verb, type ParsedRemoteOptions, type RemoteRequest, type Work } from '../remote/verbs.ts';
import {
  addSourceOptions,
  locationFor,
  onRunningCluster,
  optionalTimeout,
  type ParsedSource,
} from './location-options.ts';

export type SnapshotRequest =
  | { command: 'snapshot inspect'; file: string; output: OutputFormat }
  | SaveFolderRequest
  | { command: 'snapshot restore'; file: string; data: string; nodes: number | null; stateMachine?: URL };

export interface SaveFolderRequest extends ParsedSnapshotOptions {
  command: 'snapshot save';
  timeoutMs?: number;
  file: string;
  output: OutputFormat;
}

/** The options as Commander returns them. */
interface ParsedSnapshotOptions {
  data: string;
  stateMachine?: URL;
}

type Ask = (request: SnapshotRequest | RemoteRequest) => void;

export function snapshotCommand(ask: Ask): Command {
  const snapshot = new Command('snapshot').description('save, inspect and restore snapshots');
  snapshot
    .command('inspect <file>')
    .description('show what a snapshot contains (read-only)')
    .addOption(outputOption())
    .action((file: string, { output }: { output: OutputFormat }) => ask({ command: 'snapshot inspect', file, output }));
  snapshot.addCommand(saveCommand(ask));
  snapshot
    .command('restore <file>')
    .description('create a new cluster, with a new id, from a snapshot')
    .addOption(dataOption())
    .addOption(new Option('--nodes <count>', 'Raft nodes (default: 3)').argParser(countUpTo(9)))
    .addOption(stateMachineOption())
    .action((file: string, options: ParsedSnapshotOptions & { nodes?: number }) => {
      ask({ command: 'snapshot restore', file, nodes: null, ...options });
    });
  return snapshot.addCommand(forceCommand(ask));
}

function saveCommand(ask: Ask): Command {
  return addSourceOptions(new Command('save').argument('<file>'))
    .description('write the state of a running cluster, or of a data folder, to a file (read-only)')
    .addOption(optionalTimeout('for the whole command'))
    .addOption(stateMachineOption())
    .action((file: string, options: ParsedSource & { stateMachine?: URL }, command: Command) => {
      const { output, stateMachine, timeout: timeoutMs } = options;
      const source = locationFor(options.data, options, command);
      if ('data' in source)
        ask({
          command: 'snapshot save',
          file,
          ...source,
          output,
          ...(stateMachine && { stateMachine }),
          ...(timeoutMs !== undefined && { timeoutMs }),
        });
      else if (stateMachine === undefined) ask(onRunningCluster(options, saveRunning(file)));
      else throw usageError('--state-machine needs --data. To save the running cluster, leave out both.');
    });
}

function forceCommand(ask: Ask): Command {
  const work: Work = async (remote) => {
    const report = (await remote.send('POST', '/snapshot/force')) as { index: number };
    return done(report, `the prefix now has the state of ${remote.url} at entry ${report.index}`);
  };
  return verb('force', 'on etcd, after a divergence: make the state of the only running process that of its prefix')
    .option('--accept-data-loss', 'accept that the results which other processes have acknowledged no longer count')
    .action((options: ParsedRemoteOptions & { acceptDataLoss?: true }) => {
      if (options.acceptDataLoss !== true)
        throw usageError('Forcing discards the states of all other processes. To accept that, add --accept-data-loss.');
      ask(remoteRequest(options, work));
    });
}
