/** `conclave upgrade`: its options. `upgrade.ts` performs the upgrade. */

import { Command } from 'commander';
import { addEtcdOptions, etcdTarget, type EtcdTarget, type ParsedEtcdOptions } from '../etcd-options.js';
import { outputOption, stateMachineOption, type OutputFormat } from '../options.js';

export interface UpgradeRequest {
  command: 'upgrade';
  etcd: EtcdTarget;
  output: OutputFormat;
  stateMachine?: URL;
}

const HELP = `
Examples:
  $ conclave upgrade --endpoints http://127.0.0.1:2379 --prefix /conclave
  $ conclave upgrade --prefix /bank --state-machine ./bank-2.js

First upgrade Conclave in every process that uses the prefix, then run this command. Processes
with an older version stop, and cannot use the prefix again. Existing data is not changed.
Data folders and new prefixes do not need this command.

With --state-machine, first start every process with that module. This command then puts its
version in force, and runs its migrate().`;

export function upgradeCommand(ask: (request: UpgradeRequest) => void): Command {
  const command = new Command('upgrade').description(
    "put the newest metadata rules, or your state machine's version, in force on a prefix of etcd",
  );
  return addEtcdOptions(command, 'etcd')
    .addOption(stateMachineOption())
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action((options: ParsedEtcdOptions & Pick<UpgradeRequest, 'output' | 'stateMachine'>) => {
      const { output, stateMachine } = options;
      ask({ command: 'upgrade', etcd: etcdTarget(options), output, ...(stateMachine && { stateMachine }) });
    });
}
