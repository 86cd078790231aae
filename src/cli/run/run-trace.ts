/** Records requests for a trace: those at all clusters of `conclave run --report`, or those of a launcher's test. */
import type { Service } from '../../drill/service/service.ts';
import type { TestMarks } from '../../drill/runs/test-marks.ts';
import { traceOfCommand } from '../../drill/trace/trace.ts';
import type { Cluster, RequestRecord } from '../../index.ts';
import { Date, setTimeout } from '../../base/time/real-time.ts';
import type { TestTrace } from '../../service/served.ts';
import { causeOf } from '../../base/errors/system-errors.ts';
import { remark } from '../errors.ts';
import type { Terminal } from '../output/terminal.ts';
import type { ClusterRequest } from '../up/up-command.ts';
import { readClusterInput } from '../up/up-input.ts';
import type { ChildEnd } from './child.ts';
import { ReportFolder } from './report-folder.ts';
import { RUN_DEFAULTS, type RunRequest } from './run-command.ts';
import { createHider, hiddenIn, secretsOf } from './secrets.ts';
import { traceFile } from './trace-file.ts';

const COLLECT_EVERY_MS = 500;

export interface RunTrace {
  /** Begins to record the requests at a cluster. */
  readonly watch: (cluster: Cluster, tests: TestMarks) => Promise<void>;
  /** After a failure it writes the trace, and says where it is or why there is none. */
  end(end: ChildEnd, hasClusterDied: boolean, service: Service | null): Promise<void>;
}

/** Throws a usage `CommandError` if the folder cannot be written. */
export async function beginTrace(
  { cluster: options, words, report: path }: RunRequest,
  { environment, stderr }: Terminal,
  signal: AbortSignal,
): Promise<RunTrace> {
  if (path === null) return { watch: () => Promise.resolve(), end: () => Promise.resolve() };
  const hide = await hiderOf(options, environment);
  // Delete only trace.html, since the folder may hold the reports of the user's own tests.
  const folder = new ReportFolder(path, /^trace\.html$/);
  const records: { record: RequestRecord; tests: TestMarks }[] = [];
  return {
    async watch(cluster, tests) {
      const record = await cluster.recordRequests();
      records.push({ record, tests });
      collect(record, signal).catch(() => undefined);
    },
    async end({ exitCode, signal: endedBy }, hasClusterDied, service) {
      if (exitCode === 0 && !hasClusterDied) return;
      const endedAt = Date.now();
      const recordings = await Promise.all(
        records.map(async ({ record, tests }) => ({
          requests: await record.requests(),
          isCut: record.isCut,
          tests: tests.until(endedAt),
          calls: record.calls(),
          serviceStarts: service?.starts ?? [],
          endedAt,
        })),
      );
      const outcome = endedBy === null ? `exit code ${exitCode}` : `ended by ${endedBy}`;
      try {
        const trace = traceOfCommand(hiddenIn(words, hide).join(' '), outcome, recordings, hide);
        remark(stderr, `the trace of the command's requests is in ${folder.write('trace.html', traceFile(trace))}`);
        folder.close([]);
      } catch (error) {
        remark(stderr, `cannot write the trace to ${path}: ${causeOf(error)}`);
      }
    },
  };
}

/** `options`: those with which the cluster was started. */
export async function traceTest(
  cluster: Cluster,
  options: ClusterRequest,
  environment: NodeJS.ProcessEnv,
): Promise<TestTrace> {
  const record = await cluster.recordRequests();
  const stopped = new AbortController();
  collect(record, stopped.signal).catch(() => undefined);
  return {
    async page(title) {
      const hide = await hiderOf(options, environment);
      const recording = {
        requests: await record.requests(),
        isCut: record.isCut,
        calls: record.calls(),
        endedAt: Date.now(),
      };
      return traceFile(traceOfCommand(hide(title), 'failed', [recording], hide));
    },
    stop() {
      stopped.abort();
      return record.stop();
    },
  };
}

async function hiderOf(options: ClusterRequest, environment: NodeJS.ProcessEnv): Promise<(text: string) => string> {
  const input = await readClusterInput(options, environment, RUN_DEFAULTS, () => undefined);
  return createHider(secretsOf(input, options.token, environment));
}

/**
 * Keeps collecting recorded requests, since a broker buffers only its latest ones. Runs until the signal is aborted,
 * and does not keep the process alive.
 */
async function collect(record: RequestRecord, signal: AbortSignal): Promise<void> {
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve, COLLECT_EVERY_MS).unref());
    if (signal.aborted) return;
    await record.requests();
  }
}
