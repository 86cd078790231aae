/** The arguments and options of the commands that read and repair the logs in a data folder. */
import { Command, Option } from 'commander';
import { usageError } from '../errors.ts';
import { dataOption, parseId } from '../options.ts';

export type FolderRequest =
  | { command: 'log dump'; folder: string; node: number | null }
  | { command: 'recover'; data: string; fromNode: number }
  | { command: 'repair'; data: string };

export function folderCommands(ask: (request: FolderRequest) => void): Command[] {
  const log = new Command('log').description('inspect the log of a data folder');
  log
    .command('dump <folder>')
    .description('print the entries of a data folder, or of one of its nodes, as JSON lines (read-only)')
    .addOption(new Option('--node <id>', 'only the entries of this node').argParser(parseId))
    .action((folder: string, { node = null }: { node?: number | null }) => ask({ command: 'log dump', folder, node }));

  const recover = new Command('recover')
    .description(
      'create a new cluster from the log of one node, after a divergence or the loss of a majority of the disks',
    )
    .addOption(dataOption())
    .addOption(new Option('--from-node <id>', 'the node whose log is kept').argParser(parseId).makeOptionMandatory())
    .addOption(
      new Option('--accept-data-loss', 'accept that newer entries of other nodes are lost, even acknowledged ones'),
    )
    .action(({ data, fromNode, acceptDataLoss }: { data: string; fromNode: number; acceptDataLoss?: true }) => {
      if (acceptDataLoss !== true) {
        throw usageError(
          `Recovery loses all entries that node ${fromNode} lacks. To accept that, add --accept-data-loss.`,
        );
      }
      ask({ command: 'recover', data, fromNode });
    });

  const repair = new Command('repair')
    .argument('[folder]')
    .description(
      'rebuild damaged logs from the intact records of all nodes; if entries are lost, list them and change nothing',
    )
    .addOption(dataOption().makeOptionMandatory(false))
    .action((folder: string | undefined, options: { data?: string }) => {
      if (folder !== undefined && options.data !== undefined)
        throw usageError('Give the folder either as an argument or with --data.');
      const data = folder ?? options.data;
      if (data === undefined) throw usageError("Missing required argument 'folder'. You can also give it with --data.");
      ask({ command: 'repair', data });
    });
  return [log, recover, repair];
}
