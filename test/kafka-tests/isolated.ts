/** The part of a run that has only a loopback interface. It gets its plan as an argument, and sends each result. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { conclaveHost, kafkaHost } from './clusters.ts';
import { startJvm, type JvmPlace } from './jvm.ts';
import { Lane, type Job } from './lane.ts';
import { methodsToRun, parseList } from './lists.ts';
import type { Plan, RunMessage } from './run.ts';
import { buildStandIn, CURRENT, findTestJars, FOLDER, SUITES, type Release, type Suite } from './suites.ts';

interface Task extends Job {
  readonly owner: string;
  readonly release: Release;
}

if (Object.keys(networkInterfaces()).join() !== 'lo') throw new Error('the tests must not be able to reach a network');

const plan = JSON.parse(process.argv[2] ?? '') as Plan;
const notRun = parseList(readFileSync(join(FOLDER, 'not-run.txt'), 'utf8'));
const scratch = mkdtempSync(join(tmpdir(), 'conclave-kafka-tests-'));
const classPaths = new Map<Release, Promise<string>>();
const send = (message: RunMessage): void => void process.send?.(message);

async function placeFor(release: Release, logName: string): Promise<JvmPlace> {
  const classPath = classPaths.getOrInsertComputed(release, () => buildStandIn(release, scratch));
  return { classPath: await classPath, scratch, log: join(plan.logs, `${logName}.log`) };
}

async function tasksOf({ name: suite, release, tested }: Suite): Promise<Task[]> {
  const folder = await findTestJars(release);
  const jars = tested.map((module) => join(folder, `${module}-${release.version}-test.jar`));
  const place = await placeFor(release, 'classes');
  using jvm = startJvm<{ names?: string[] }>(place, ['standin.Runner', ...jars]);
  const names = (await jvm.read())?.names;
  if (names === undefined) throw new Error(`no classes of ${suite} were found: see ${place.log}`);
  return names.sort().flatMap((name) => {
    const owner = `${suite}/${name.split('.').at(-1) ?? ''}`;
    const methods = methodsToRun(owner, plan.wanted, notRun);
    return methods === null ? [] : [{ name, methods, owner, release }];
  });
}

async function work(queue: IterableIterator<Task>, number: number): Promise<void> {
  using lane = new Lane(plan.onKafka ? kafkaHost(await placeFor(CURRENT, `kafka-${number}`)) : conclaveHost());
  for (const { owner, release, ...job } of queue) {
    const place = await placeFor(release, `tests-${number}`);
    await lane.run(job, place, (outcome) => send({ result: { owner, ...outcome } }));
    send({ finished: owner });
  }
}

// The JVMs end when their input does.
process.on('disconnect', () => process.exit()).on('exit', () => rmSync(scratch, { recursive: true, force: true }));
const tasks: Task[] = [];
for (const suite of SUITES) if (plan.suites.includes(suite.name)) tasks.push(...(await tasksOf(suite)));
send({ planned: tasks.map(({ owner }) => owner) });
const queue = tasks.values();
await Promise.all(Array.from({ length: plan.lanes }, (_, number) => work(queue, number)));
process.send?.({ finished: '' }, undefined, undefined, () => process.exit());
