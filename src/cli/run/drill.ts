/** `conclave drill`: shows the progress of a drill, and prints and keeps its report. */

import { hasRunItsCourse, hasStruck } from '../../drill/verdicts/gate.ts';
import { junitXml } from '../../drill/output/junit.ts';
import { estimateLine, planText, reportText, resultLine } from '../../drill/output/report-text.ts';
import type { DrillProgress, DrillReport } from '../../drill/report.ts';
import { runDrill, type TestRunner } from '../../drill/run-drill.ts';
import { traceOfFailure } from '../../drill/trace/trace.ts';
import { ClusterError } from '../../base/errors/errors.ts';
import { printable, printableJson } from '../../base/text/printable.ts';
import { CommandError, describeError, ExitCode, exitCodeOf, remark } from '../errors.ts';
import { createProgress, type Progress } from '../output/progress.ts';
import { coloursFor } from '../output/screen.ts';
import type { Terminal } from '../output/terminal.ts';
import { hasFixedAddress } from '../up/service-listener.ts';
import { readClusterInput } from '../up/up-input.ts';
import type { DrillRequest } from './drill-command.ts';
import { runnerOf } from './test-runner.ts';
import { readKnownFailures } from './known-failures.ts';
import { ReportFolder } from './report-folder.ts';
import { RUN_DEFAULTS } from './run-command.ts';
import { createHider, secretsOf } from './secrets.ts';
import { traceFile } from './trace-file.ts';

const CANNOT_DRILL = 3;
const UNFINISHED = 'The drill was interrupted before all faults had run.';
const NO_REPORT: DrillReport = {
  ok: false,
  isComplete: false,
  results: [],
  findings: [],
  durationMs: 0,
  plan: [],
  estimateMs: 0,
  gone: [],
  leftOut: [],
  notTried: [],
};

/** Returns the exit code. After an interrupt it prints the results so far, and rejects. */
export async function drill(request: DrillRequest, terminal: Terminal): Promise<number> {
  const { stderr, environment, interrupt } = terminal;
  const known = await readKnownFailures(request.known);
  const input = await readClusterInput(request.cluster, environment, RUN_DEFAULTS, () => undefined);
  const hide = createHider(secretsOf(input, request.cluster.token, environment));
  const folder = new ReportFolder(request.report);
  const progress = createProgress(stderr, coloursFor(stderr, environment));
  const state = { hasBegun: false, report: NO_REPORT, quietOutput: null as unknown };
  const onProgress = (event: DrillProgress): void => {
    state.hasBegun = true;
    show(event, progress, terminal);
  };
  const onReport = (report: DrillReport): void => {
    if (state.report === NO_REPORT && request.options.plan !== true) {
      progress.stop();
      stderr.write(`${estimateLine(report)}\n`);
    }
    keep(folder, (state.report = report), report.isComplete ? null : UNFINISHED);
  };
  try {
    keep(folder, NO_REPORT, UNFINISHED);
    const runner = {
      ...runnerOf(request, terminal, { folder, hide, hasFixedAddress: hasFixedAddress(request.cluster, input.config) }),
      onReport,
      traceOf: tracer(folder, hide),
    };
    onReport(await runDrill(runner, { ...request.options, known: known.ids, signal: interrupt, onProgress }));
  } catch (error) {
    progress.stop();
    if (interrupt.aborted && state.report !== NO_REPORT) print(state.report, request, terminal);
    if (error instanceof ClusterError) state.quietOutput = error.details['outputFile'];
    if (!interrupt.aborted) keep(folder, state.report, describeError(error));
    throw cannotDrill(error, state.hasBegun, terminal);
  } finally {
    folder.close([state.quietOutput, ...state.report.results.map(({ outputFile }) => outputFile)]);
  }
  progress.stop();
  const { report } = state;
  print(report, request, terminal);
  if (request.known?.isUpdated === true && (report.ok || hasStruck(report))) {
    remark(stderr, known.update(report));
    return ExitCode.ok;
  }
  if (report.ok) return ExitCode.ok;
  return hasRunItsCourse(report) ? ExitCode.failure : CANNOT_DRILL;
}

/** Writes the report files. `problem` says why the drill did not finish. */
function keep(folder: ReportFolder, report: DrillReport, problem: string | null): void {
  if (!folder.isKept) return;
  folder.restore();
  folder.write('report.json', `${printableJson(report)}\n`);
  folder.write('junit.xml', junitXml(report, problem));
}

function tracer(folder: ReportFolder, hide: (text: string) => string): NonNullable<TestRunner['traceOf']> {
  return (result, trial, background) => {
    if (!folder.isKept) return null;
    const name = folder.nameFor('trace', hide(result.id));
    return folder.write(name, traceFile(traceOfFailure(result, trial, background, hide)));
  };
}

function print(report: DrillReport, { output, options }: DrillRequest, { stdout, environment }: Terminal): void {
  const textOf = options.plan === true ? planText : reportText;
  stdout.write(
    output === 'json' ? `${printableJson(report)}\n` : `\n${textOf(report, coloursFor(stdout, environment))}`,
  );
}

/** Builds the error for a drill that cannot run. Exit code 1 is reserved for a test that a fault broke. */
function cannotDrill(error: unknown, hasBegun: boolean, { stderr }: Terminal): CommandError {
  if (!(error instanceof ClusterError) || error.code !== 'InvalidArgument') {
    const code = exitCodeOf(error);
    return new CommandError(describeError(error), code === ExitCode.failure ? CANNOT_DRILL : code);
  }
  const { output, outputFile } = error.details;
  const lines = typeof output === 'string' && output !== '' ? output.split('\n') : [];
  for (const line of lines) stderr.write(`| ${printable(line)}\n`);
  if (typeof outputFile === 'string') remark(stderr, `the whole output is in ${outputFile}`);
  return new CommandError(error.message, hasBegun ? CANNOT_DRILL : ExitCode.usage);
}

/** Shows progress: as a spinner on a terminal, and otherwise as one line per run. */
function show({ stage, step, steps, id, result }: DrillProgress, progress: Progress, terminal: Terminal): void {
  const { stderr, environment } = terminal;
  const count = `${String(step).padStart(String(steps).length)}/${steps}`;
  const doing = {
    quiet: `Run ${count} without faults`,
    fault: `${count} ${id ?? ''}`,
    repeat: `Repeating ${id ?? ''}`,
  };
  if (result !== null) {
    progress.stop();
    stderr.write(`${count} ${resultLine(result, coloursFor(stderr, environment))}\n`);
  } else if (stderr.isTTY === true) progress.begin(doing[stage].slice(0, (stderr.columns ?? 80) - 3));
  else if (stage !== 'fault') stderr.write(`${printable(doing[stage])}\n`);
}
