/** `conclave up --detach` and `conclave down`: their options and their help. Turns words into requests. */

import { Command, Option } from 'commander';
import { timeoutOption } from '../options.ts';
import { upCommand, type AnyUpRequest } from './up-command.ts';
import { givenToken, tokenOption, urlOption } from '../remote/verbs.ts';

export interface DetachRequest {
  command: 'up detach';
  up: AnyUpRequest;
}

export interface DownRequest {
  command: 'down';
  url: string;
  /** False if `url` is only the default. */
  isUrlGiven: boolean;
  token: string | null;
  all: boolean;
  timeoutMs: number;
}

const DOWN_HELP = `
Examples:
  $ conclave up --detach && npm test; conclave down
  $ conclave down --url 127.0.0.1:8080
  $ conclave down --all

Without options it stops the cluster that you started in this folder or above it, or
else the one at the default URL. It returns once the ports and the data folder are
free. If the cluster has ended already, the exit code is 0 too.`;

export function detachableUpCommand(ask: (request: AnyUpRequest | DetachRequest) => void): Command {
  const command: Command = upCommand((up) => {
    ask(command.getOptionValue('detach') === true ? { command: 'up detach', up } : up);
  });
  const description = 'run in the background until conclave down; returns when clients can connect';
  return command.addOption(new Option('-d, --detach', description).conflicts('check'));
}

export function downCommand(ask: (request: DownRequest) => void): Command {
  return new Command('down')
    .description('stop a cluster that up --detach has started')
    .addOption(urlOption())
    .addOption(tokenOption().hideHelp())
    .option('--all', 'stop all of your clusters in the background')
    .addOption(timeoutOption('for the stop'))
    .addHelpText('after', DOWN_HELP)
    .action((options: { url: string; token?: string; all?: true; timeout: number }, command: Command) => {
      const { url, token, all = false, timeout: timeoutMs } = options;
      const isUrlGiven = command.getOptionValueSource('url') !== 'default';
      ask({ command: 'down', url, isUrlGiven, token: givenToken(token), all, timeoutMs });
    });
}
