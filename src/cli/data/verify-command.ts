/** The options of `conclave verify`. */
import { Command } from 'commander';
import type { OutputFormat } from '../options.ts';
import type { RemoteRequest } from '../remote/verbs.ts';
import { verifyRunning } from '../remote/verify.ts';
import {
  addSourceOptions,
  locationFor,
  onRunningCluster,
  optionalTimeout,
  type ParsedSource,
} from './location-options.ts';

export interface VerifyFolderRequest {
  command: 'verify';
  data: string;
  output: OutputFormat;
}

export function verifyCommand(ask: (request: VerifyFolderRequest | RemoteRequest) => void): Command {
  return addSourceOptions(new Command('verify'))
    .description("compare the states of a running cluster's nodes, or check the files of a data folder (read-only)")
    .addOption(optionalTimeout('for a running cluster').conflicts('data'))
    .action((options: ParsedSource, command: Command) => {
      const source = locationFor(options.data, options, command);
      if ('data' in source) ask({ command: 'verify', ...source, output: options.output });
      else ask(onRunningCluster(options, verifyRunning));
    });
}
