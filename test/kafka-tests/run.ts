/** Runs Kafka's tests in a network namespace, since some of them name fixed addresses, and judges the results. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { GateOptions, GateRow } from '../proof/gate.ts';
import { covers, check, nameOf, parseList, type Result } from './lists.ts';
import { CURRENT, findTestJars, FOLDER, SUITES } from './suites.ts';

export interface RunOptions {
  /** Patterns as in the lists. */
  readonly wanted: readonly string[];
  readonly onKafka: boolean;
  /** The number of classes that run at the same time. */
  readonly lanes: number;
  /** The folder for `results.jsonl` and for the output of the JVMs. */
  readonly logs: string;
}

export interface Plan extends RunOptions {
  readonly suites: readonly string[];
}

export type RunMessage = { planned: string[] } | { result: Result } | { finished: string };

type Output = Pick<GateOptions, 'progress' | 'tell'>;

/** The tests wait most of the time. */
export const DEFAULT_LANES = 2 * availableParallelism();
const ISOLATE = ['--map-root-user', '--net', 'sh', '-c', 'PATH=$PATH:/usr/sbin ip link set lo up && exec "$@"', 'sh'];
const expected = parseList(readFileSync(join(FOLDER, 'expected-failures.txt'), 'utf8'));

async function collect(plan: Plan, { progress, tell }: Output): Promise<Result[]> {
  const program = [process.execPath, fileURLToPath(new URL('isolated.ts', import.meta.url)), JSON.stringify(plan)];
  const child = spawn('unshare', [...ISOLATE, ...program], { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
  const results: Result[] = [];
  let left = new Set<string>();
  child.on('message', (message: RunMessage) => {
    if ('planned' in message) left = new Set(message.planned);
    else if ('finished' in message) left.delete(message.finished);
    else {
      const { result } = message;
      results.push(result);
      appendFileSync(join(plan.logs, 'results.jsonl'), `${JSON.stringify(result)}\n`);
      if (check([result], expected).unexpected.length > 0) tell(`${nameOf(result)}: ${result.failure.slice(0, 500)}`);
      progress(`${results.length} tests run, ${left.size} classes left: ${nameOf(result)}`);
    }
  });
  const [exitCode] = (await once(child, 'close')) as [number | null];
  if (exitCode !== 0) throw new Error('the run broke off. It needs Linux with `unshare`, `ip` and user namespaces');
  return results;
}

function rowOf(suite: string, results: readonly Result[], { onKafka }: Plan, { tell }: Output): GateRow {
  const { passed, excused, unexpected, outdated } = check(results, expected);
  // Most of the expected failures pass on Kafka.
  const stale = onKafka ? [] : outdated;
  for (const { pattern } of stale) tell(`${pattern} passes: remove it from expected-failures.txt`);
  const classes = new Set(results.map(({ owner }) => owner)).size;
  const reasons = Object.entries({ ...excused, unexpected: unexpected.length }).map(([kind, n]) => `${n} ${kind}`);
  return {
    gate: `K${SUITES.findIndex(({ name }) => name === suite) + 1}`,
    goal: `Kafka's tests of ${suite} pass, or fail for a listed reason`,
    reached: `${passed} of ${results.length} in ${classes} classes; failures: ${reasons.join(', ')}`,
    anchor: 'Apache Kafka',
    passed: results.length > 0 && unexpected.length === 0 && stale.length === 0,
  };
}

/** Returns one row for each suite that has run. */
export async function runKafkaTests(options: RunOptions, output: Output): Promise<GateRow[]> {
  const suites = SUITES.filter(({ name }) => options.wanted.some((each) => covers(each.split('/')[0] ?? '', name)));
  output.progress('the jars are being fetched, and the stand-in is being compiled');
  for (const { release } of [...suites, { release: CURRENT }]) await findTestJars(release);
  mkdirSync(options.logs, { recursive: true });
  output.tell(`The results and the output of Kafka's tests are in ${options.logs}`);
  const plan = { ...options, suites: suites.map(({ name }) => name) };
  const results = await collect(plan, output);
  const resultsOf = (suite: string): Result[] => results.filter(({ owner }) => covers(suite, owner));
  return plan.suites.map((suite) => rowOf(suite, resultsOf(suite), plan, output));
}
