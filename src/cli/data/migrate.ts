/** `conclave migrate`: moves a state to or from etcd, and prints both sides next to each other. */

import { migrateFromEtcd, migrateToEtcd } from '../../index.ts';
import type { EtcdPlace, MigratedState, MigrateReport } from '../../index.ts';
import { printable, printableJson } from '../../base/text/printable.ts';
import { counted } from '../../base/text/words.ts';
import { CommandError, ExitCode, remark } from '../errors.ts';
import { readLocation, withAdvice } from '../etcd-options.ts';
import type { MigrateRequest } from './migrate-command.ts';
import { createProgress } from '../output/progress.ts';
import { coloursFor } from '../output/screen.ts';
import { countsText, table } from '../output/tables.ts';
import type { Terminal } from '../output/terminal.ts';

/** Returns the exit code. */
export async function migrate(request: MigrateRequest, { stdout, stderr, environment }: Terminal): Promise<number> {
  const { data, output, direction } = request;
  const location = await readLocation(request.etcd);
  const etcd = `etcd ${location.prefix}`;
  const [source, target] = direction === 'to etcd' ? [data, etcd] : [etcd, data];
  const progress = createProgress(stderr, coloursFor(stderr, environment));
  progress.begin(`Copying the state of ${source} to ${target}`);
  let report: MigrateReport;
  try {
    report = await move(request, location);
  } catch (error) {
    throw withAdvice(error, location);
  } finally {
    progress.stop();
  }
  if (report.controller !== null) {
    const missing = `writes after entry ${report.source.index} are not in ${target}`;
    remark(stderr, `${source} may still be in use; ${missing}`);
  }
  if (output === 'json') stdout.write(`${printableJson(report)}\n`);
  else
    stdout.write(
      `${contentText(report.target, request)}\n\n${sidesText(report, source, target, coloursFor(stdout, environment))}\n`,
    );
  if (report.equal) return ExitCode.ok;
  throw new CommandError(`The state in ${target} differs from the state in ${source}.`, ExitCode.failure);
}

function move({ direction, data, nodes, stateMachine }: MigrateRequest, location: EtcdPlace): Promise<MigrateReport> {
  const options = { ...(stateMachine && { stateMachine }) };
  if (direction === 'to etcd') return migrateToEtcd(data, location, options);
  return migrateFromEtcd(location, data, nodes === null ? options : { ...options, nodes });
}

type Colours = Parameters<typeof table>[2];

function contentText(state: MigratedState, { stateMachine }: MigrateRequest): string {
  const known = `${counted(state.sessions, 'session')}, ${counted(state.requestIds, 'request id')}`;
  return stateMachine === undefined ? `${countsText(state)}; ${known}` : known;
}

function sidesText({ source, target }: MigrateReport, from: string, to: string, colours: Colours): string {
  const row = (side: string, name: string, { index, stateHash }: MigratedState): string[] => {
    return [side, printable(name), String(index), stateHash];
  };
  const rows = [row('from', from, source), row('to', to, target)];
  const headings = [[''], ['PLACE'], ['ENTRY', 'right'], ['STATE HASH']] as const;
  return table(headings, rows, colours);
}
