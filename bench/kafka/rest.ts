/** The memory and processor time that brokers take while nobody uses them. */
import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { Figure } from '../report/figure.ts';
import type { ServerProcesses } from '../peers/server-processes.ts';

/** After a start there is code to compile, and V8 collects the garbage of idle threads some 15 to 20 seconds later. */
export const SETTLE_MS = 25_000;
export const REST_MS = 10_000;
const goals = { memoryOfKafka: 0.3, corePercent: 4 };

export interface AtRest {
  readonly residentBytes: number;
  /** CPU time as a share of one core. */
  readonly coreShare: number;
}

/** `kafka`: null where it is not measured. */
export async function measureRest(kafka: ServerProcesses | null): Promise<Figure[]> {
  const file = fileURLToPath(new URL('./idle-brokers.ts', import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [file]);
  const conclave = JSON.parse(stdout) as AtRest;
  const work = 'three nodes and three brokers at rest';
  const own: Figure[] = [
    { name: `${work}: memory`, value: conclave.residentBytes / 1e6, unit: 'MB', note: 'the whole process' },
    {
      name: `${work}: share of a core`,
      value: conclave.coreShare * 100,
      unit: '%',
      goal: { atMost: goals.corePercent },
      note: '',
    },
  ];
  if (kafka === null) return own;
  const peer = await kafkaAtRest(kafka);
  return [
    ...own,
    {
      name: 'three brokers of Apache Kafka at rest: memory',
      value: peer.residentBytes / 1e6,
      unit: 'MB',
      isReference: true,
      note: '',
    },
    {
      name: 'three brokers of Apache Kafka at rest: share of a core',
      value: peer.coreShare * 100,
      unit: '%',
      note: '',
    },
    {
      name: `${work}: memory, times Apache Kafka`,
      value: conclave.residentBytes / peer.residentBytes,
      unit: 'x',
      goal: { atMost: goals.memoryOfKafka },
      note: '',
    },
  ];
}

/** Measures Kafka's idle brokers, which have settled while Conclave was measured. */
async function kafkaAtRest(kafka: ServerProcesses): Promise<AtRest> {
  const before = kafka.cpuMs() ?? Number.NaN;
  const startedAt = performance.now();
  await sleep(REST_MS);
  const coreShare = ((kafka.cpuMs() ?? Number.NaN) - before) / (performance.now() - startedAt);
  return { residentBytes: kafka.residentBytes() ?? Number.NaN, coreShare };
}
