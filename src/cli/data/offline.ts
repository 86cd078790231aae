/**
 * The output of the commands for a data folder without a running cluster, and for files of other tools. The public API
 * does the work. Data goes to stdout. Incomplete repairs and other failures are reported on stderr.
 */

import { fileURLToPath } from 'node:url';
import { readMachine } from '../../cluster/machine-name.ts';
import { ClusterError, inspectSnapshot, recover, repair, restoreSnapshot } from '../../index.ts';
import { dumpLog } from '../../offline/dump-log.ts';
import type { LostEntries, RepairReport, SnapshotInspection } from '../../index.ts';
import { printable, printableJson } from '../../base/text/printable.ts';
import { counted } from '../../base/text/words.ts';
import { callText } from '../../definitions/calls/call-text.ts';
import { countsOf } from '../up/check.ts';
import { commandLine } from '../../base/platform/shell.ts';
import { CommandError, ExitCode } from '../errors.ts';
import { exportText } from './export.ts';
import type { ExportRequest, ImportRequest } from './file-commands.ts';
import type { FolderRequest } from './folder-commands.ts';
import { importFile } from './import.ts';
import type { MigrateRequest } from './migrate-command.ts';
import { migrate } from './migrate.ts';
import type { MigrateToKafkaRequest } from './migrate-to-kafka-command.ts';
import { migrateToKafka } from './migrate-to-kafka.ts';
import type { OutputFormat } from '../options.ts';
import { coloursFor } from '../output/screen.ts';
import { countsText, formatBytes, topicTable } from '../output/tables.ts';
import type { Terminal } from '../output/terminal.ts';
import { saveFolder } from './save-folder.ts';
import type { SnapshotRequest } from './snapshot-command.ts';
import type { UpgradeRequest } from './upgrade-command.ts';
import { upgrade } from './upgrade.ts';
import type { VerifyFolderRequest } from './verify-command.ts';
import { verifyData } from './verify-folder.ts';

export type OfflineRequest =
  | FolderRequest
  | SnapshotRequest
  | VerifyFolderRequest
  | ImportRequest
  | ExportRequest
  | MigrateRequest
  | MigrateToKafkaRequest
  | UpgradeRequest;

const CHUNK_LENGTH = 1 << 16;

/** Returns the exit code. */
export function workOffline(request: OfflineRequest, terminal: Terminal): Promise<number> {
  return work(request, terminal).catch((error: unknown) => {
    if (!lacksStateMachine(request, error)) throw error;
    const advice =
      request.command === 'upgrade'
        ? 'Or, to upgrade that state machine, pass only the --url of one of its processes.'
        : 'Pass its module with --state-machine.';
    throw new ClusterError(error.code, `${error.message} ${advice}`, error.details);
  });
}

/** Whether the command has met the data of a user's state machine, and could read it with that option. */
function lacksStateMachine(request: OfflineRequest, error: unknown): error is ClusterError {
  const hasOption = ['snapshot save', 'snapshot restore', 'migrate', 'upgrade'].includes(request.command);
  if (!hasOption || 'stateMachine' in request || !(error instanceof ClusterError)) return false;
  return error.details['reason'] === 'otherStateMachine';
}

async function work(request: OfflineRequest, terminal: Terminal): Promise<number> {
  const print = (line: string): void => {
    terminal.stdout.write(`${printable(line)}\n`);
  };
  switch (request.command) {
    case 'log dump':
      dump(request.folder, request.node, terminal);
      return ExitCode.ok;
    case 'snapshot inspect':
      terminal.stdout.write(`${inspectionText(await inspectSnapshot(request.file), request.output, terminal)}\n`);
      return ExitCode.ok;
    case 'snapshot save':
      return saveFolder(request, terminal);
    case 'snapshot restore':
      print(await restore(request));
      return ExitCode.ok;
    case 'recover': {
      const { data, fromNode } = request;
      const { clusterId, keptIndex } = await recover(data, { fromNode, acceptDataLoss: true });
      print(`kept all entries of node ${fromNode}, up to ${keptIndex}; the cluster's new id is ${clusterId}`);
      print(`the previous folders are in ${data}/node-*.old`);
      print('to return to them, see "Undo a recovery" in the guide operate.md');
      return ExitCode.ok;
    }
    case 'import':
      return importFile(request, terminal);
    case 'export':
      terminal.stdout.write(`${await exportText(request, terminal.interrupt)}\n`);
      return ExitCode.ok;
    case 'migrate':
      return migrate(request, terminal);
    case 'migrate to kafka':
      return migrateToKafka(request, terminal);
    case 'upgrade':
      return upgrade(request, terminal);
    case 'verify':
      return verifyData(request, terminal);
    case 'repair':
      return repairText(await repair(request.data), request.data, print);
  }
}

/** Resolves with the line to print. */
async function restore(request: Extract<OfflineRequest, { command: 'snapshot restore' }>): Promise<string> {
  const { file, data, nodes, stateMachine } = request;
  const machine = stateMachine && (await readMachine(stateMachine.href, 'to be restored'));
  const options = {
    ...(nodes !== null && { nodes }),
    ...(machine && { stateMachine: machine.definition ?? machine.name }),
  };
  const { clusterId, index } = await restoreSnapshot(file, data, options);
  const ofMachine = stateMachine ? ['--state-machine', fileURLToPath(stateMachine)] : [];
  const start = `start it: ${commandLine(['conclave', 'up', '--data', data, ...ofMachine])}`;
  return `${data} holds cluster ${clusterId} with the state up to entry ${index}; ${start}`;
}

function dump(folder: string, node: number | null, { stdout }: Terminal): void {
  let text = '';
  for (const line of dumpLog(folder, node === null ? {} : { node })) {
    const call = 'bytes' in line ? callText(Buffer.from(line.bytes ?? '', 'base64')) : null;
    text += `${printableJson(call === null ? line : { ...line, call })}\n`;
    if (text.length < CHUNK_LENGTH) continue;
    stdout.write(text);
    text = '';
  }
  stdout.write(text);
}

function inspectionText(inspection: SnapshotInspection, output: OutputFormat, terminal: Terminal): string {
  if (output === 'json') return printableJson(inspection);
  const { state, voters, learners, version } = inspection;
  const facts: [string, string][] = [
    ['file', inspection.file],
    ['cluster', inspection.clusterId],
    ['node', `${inspection.node}, incarnation ${inspection.incarnation}`],
    ['entries', `up to ${inspection.index}, term ${inspection.term}`],
    ['voters', voters.join(', ')],
    ...(learners.length === 0 ? [] : [['learners', learners.join(', ')] as [string, string]]),
    ['content', formatBytes(inspection.contentBytes)],
    ['known', `${counted(inspection.sessions, 'session')}, ${counted(inspection.requestIds, 'request id')}`],
    ['state', state === null ? 'of your own state machine' : countsText(countsOf(state))],
    ...(version === undefined ? [] : [['version', String(version)] as [string, string]]),
  ];
  const lines = facts.map(([name, value]) => `${name.padEnd(10)} ${printable(value)}`);
  if (state === null || Object.keys(state.topics).length === 0) return lines.join('\n');
  const topics = topicTable(Object.values(state.topics), coloursFor(terminal.stdout, terminal.environment));
  return `${lines.join('\n')}\n\n${topics}`;
}

function repairText({ nodes, lastIndex, lost }: RepairReport, data: string, print: (line: string) => void): number {
  for (const { node, state, damages } of nodes) {
    print(`node ${node} ${state}`);
    for (const { file, offset, reason } of damages) print(`  ${file} at offset ${offset}: ${reason}`);
  }
  if (lost.length > 0) {
    const advice = `Nothing was changed. To keep the log of one node, run: conclave recover --data ${commandLine([data])} --from-node ID --accept-data-loss`;
    throw new CommandError(`Lost: ${lost.map(lostText).join(', ')}. ${advice}`, ExitCode.failure);
  }
  const repaired = nodes.filter(({ state }) => state === 'repaired').length;
  const complete = `the log is complete up to entry ${lastIndex}`;
  print(
    repaired === 0
      ? `nothing to repair: ${complete}`
      : `${counted(repaired, 'node')} repaired: ${complete}; the old files are in node-*.old`,
  );
  return ExitCode.ok;
}

function lostText({ from, to }: LostEntries): string {
  if (to === null) return `all entries after ${from - 1}`;
  return from === to ? `entry ${from}` : `entries ${from} to ${to}`;
}
