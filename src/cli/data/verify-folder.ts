/** `conclave verify --data`: prints the state of each node's files, and the remedy for any damage. */
import { commandLine } from '../../base/platform/shell.ts';
import { ClusterError } from '../../base/errors/errors.ts';
import { verifyFolder, type FolderReport, type VerifiedNode } from '../../offline/verify-folder.ts';
import { printable, printableJson } from '../../base/text/printable.ts';
import { CommandError, ExitCode } from '../errors.ts';
import { createProgress } from '../output/progress.ts';
import { coloursFor } from '../output/screen.ts';
import type { Terminal } from '../output/terminal.ts';
import type { VerifyFolderRequest } from './verify-command.ts';

/** Returns the exit code. */
export async function verifyData({ data, output }: VerifyFolderRequest, terminal: Terminal): Promise<number> {
  const { stdout, stderr, environment } = terminal;
  const progress = createProgress(stderr, coloursFor(stderr, environment));
  progress.begin(`Reading ${data}`);
  const report = await verifyFolder(data, (node) => progress.begin(`Checking node ${node}`))
    .catch(withRemedy)
    .finally(() => progress.stop());
  const problems = problemsOf(report, data);
  const lines = [
    ...report.nodes.map(nodeText),
    ...(problems.length === 0 ? [`no damage found in the Raft nodes' files in ${data}`] : []),
  ];
  stdout.write(`${output === 'json' ? printableJson(report) : lines.map((line) => printable(line)).join('\n')}\n`);
  if (problems.length > 0) throw new CommandError(problems.join(' '), ExitCode.failure);
  return ExitCode.ok;
}

/** No command rebuilds `cluster.json`. */
function withRemedy(error: unknown): never {
  if (!(error instanceof ClusterError) || error.code !== 'CorruptLog') throw error;
  const remedy = 'Put that file back from a copy of the folder, or restore a backup with conclave snapshot restore.';
  throw new ClusterError(error.code, `${error.message} ${remedy}`, error.details);
}

function nodeText(each: VerifiedNode): string {
  const start = `node ${each.node} ${each.state}`;
  if (each.state === 'wiped') return start;
  if (each.state === 'damaged') return `${start}: ${each.file} at offset ${each.offset}: ${each.reason}`;
  const snapshot = each.snapshotIndex === 0 ? 'no snapshot' : `snapshot at entry ${each.snapshotIndex}`;
  return `${start}: ${snapshot}, log up to entry ${each.lastIndex}`;
}

function problemsOf({ nodes, hasMajority, divergence }: FolderReport, data: string): string[] {
  const problems: string[] = [];
  if (divergence !== null) {
    const compared = nodes.flatMap((each) =>
      each.state === 'intact' && each.snapshotIndex === divergence.index ? [each.snapshotFile] : [],
    );
    problems.push(`${divergence.message} The snapshots are ${compared.join(', ')}.`);
  }
  const files = nodes.flatMap((each) => (each.state === 'damaged' ? [each.file] : []));
  if (files.length > 0) {
    const remedy = `Copy the folder, and run conclave repair ${commandLine([data])}. If that reports lost entries, restore a backup.`;
    problems.push(`Found damage in ${files.join(', ')}. ${remedy}`);
  } else if (!hasMajority) {
    problems.push(
      `${data} has no majority, because the files of too many voters are missing. Restore a backup, or see conclave recover --help.`,
    );
  }
  return problems;
}
