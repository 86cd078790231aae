/**
 * Services of 2.0.0 are replaced by this build one at a time, under load and with more kept results than their budget.
 * @proof It builds that release from the git history.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { runCommand, startProgram, type RunningCommand } from '../support/cli/command.ts';
import { eventually } from '../support/deadline.ts';
import { onEtcd } from '../support/etcd/stores-in-etcd.ts';
import { buildRelease } from '../support/project/releases.ts';
import { repositoryRoot } from '../support/project/repository.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';

const test = suite('a rolling upgrade from 2.0.0');
const onCluster = onEtcd(test, 'a rolling upgrade from 2.0.0', { size: 1 });
const CALLERS = 8;
const DEADLINE_MS = 600_000;
/** Its clock and its splices have other rules in format 4. The first results have 50 kB, and then every tenth. */
const DEFINITION = `{ name: 'notes', state: () => ({ notes: [], recent: [0, 0, 0] }), queries: { notes: ({ notes }) => notes },
  commands: { add({ notes, recent }, note) {
    for (let read = 0; read < 1_500; read += 1) Date.now();
    recent.unshift(Date.now() + Math.random());
    recent.splice(2, 1);
    const isLarge = notes.length < 1_000 || notes.length % 10 === 0;
    return { position: notes.push(note) - 1, page: note.padEnd(isLarge ? 50_000 : 0, '.') };
  } } }`;

interface Service extends RunningCommand {
  readonly url: string;
  calls: number;
}

interface Response {
  readonly status: number;
  readonly text: string;
}

/** `root`: of a build. */
async function startService(root: string, folder: string, endpoint: string): Promise<Service> {
  const library = pathToFileURL(join(root, 'dist/library/state-machine.js')).href;
  const module = join(folder, `${crypto.randomUUID()}.mjs`);
  writeFileSync(
    module,
    `import { defineStateMachine } from '${library}'; export default defineStateMachine(${DEFINITION});`,
  );
  const words = [
    'up',
    '--listen=127.0.0.1:0',
    '--state-machine',
    module,
    '--engine=etcd',
    `--endpoints=${endpoint}`,
    '--prefix=/notes',
  ];
  const command = startProgram(join(root, 'dist/src/cli/main.js'), words, {}, DEADLINE_MS);
  let url = '';
  await command.waitForOutput('its URL', (_, stderr) => (url = /^Serving (\S+)$/m.exec(stderr)?.[1] ?? '') !== '');
  return { ...command, url, calls: 0 };
}

async function call(service: Service, name: string, note?: string): Promise<Response> {
  const headers = { 'Content-Type': 'application/json', ...(note !== undefined && { 'Idempotency-Key': note }) };
  const body = JSON.stringify({ args: note === undefined ? [] : [note] });
  service.calls += 1;
  try {
    const response = await fetch(`${service.url}/v1/calls/${name}`, { method: 'POST', headers, body });
    return { status: response.status, text: await response.text() };
  } finally {
    service.calls -= 1;
  }
}

/** As behind a load balancer, a service gets no further calls before it is stopped. */
async function stopOldest(services: Service[]): Promise<void> {
  const service = must(services.shift(), 'a service');
  await eventually(() => service.calls === 0, 'the last calls', DEADLINE_MS);
  service.child.kill('SIGTERM');
  assert.not.match((await service.ended).stderr, /diverged|crashed/);
}

onCluster('loses nothing, and refuses no call', (etcd) =>
  withDataDir(async (folder) => {
    const released = await buildRelease('2efaee36');
    const present = fileURLToPath(repositoryRoot);
    const services: Service[] = [];
    const start = async (root: string) => services.push(await startService(root, folder, etcd.endpoints[0] ?? ''));
    const positions = new Map<string, number>();
    const refused: string[] = [];
    const end = new AbortController();
    const write = async (caller: number): Promise<void> => {
      const anyService = (turn: number): Service => must(services[turn % services.length], 'a service');
      for (let count = 0; !end.signal.aborted; count += 1) {
        const note = `${caller}/${count}`;
        const first = await call(anyService(count), 'add', note);
        const retry = count % 5 === 0 ? await call(anyService(count + 1), 'add', note) : first;
        if (first.status !== 200 || retry.text !== first.text)
          refused.push(`${first.text.slice(0, 300)}, then ${retry.text.slice(0, 300)}`);
        else positions.set(note, (JSON.parse(first.text) as { result: { position: number } }).result.position);
      }
    };
    const acknowledges = (more: number, wanted = positions.size + more) =>
      eventually(() => positions.size >= wanted || refused.length > 0, 'further commands', DEADLINE_MS);
    let callers: Promise<void>[] = [];
    try {
      for (let count = 0; count < 3; count += 1) await start(released);
      callers = Array.from({ length: CALLERS }, (_, caller) => write(caller));
      await acknowledges(1_000);
      // One step is a rollback, so 2.0.0 also reads a snapshot from which results were dropped.
      for (const root of [present, present, present, released, present, present, present]) {
        await stopOldest(services);
        await start(root);
        await acknowledges(100);
      }
      const url = ['--url', must(services[0], 'a service').url];
      assert.match((await runCommand(['status', ...url])).stdout, 'conclave upgrade --url');
      assert.is((await runCommand(['upgrade', ...url])).exitCode, 0);
      assert.not.match((await runCommand(['status', ...url])).stdout, 'conclave upgrade --url');
      await stopOldest(services);
      await start(present);
      await acknowledges(100);
      end.abort();
      await Promise.all(callers);
      assert.equal(refused, []);
      for (const service of services) {
        assert.match((await call(service, 'add', '0/0')).text, 'alreadyProcessed');
        const { result: notes } = JSON.parse((await call(service, 'notes')).text) as { result: string[] };
        assert.equal(new Map(notes.map((note, position) => [note, position])), positions);
        assert.is(notes.length, positions.size);
      }
      console.log(`${positions.size} acknowledged commands`);
    } finally {
      end.abort();
      await Promise.allSettled(callers);
      for (const { child } of services) child.kill('SIGKILL');
      await Promise.allSettled(services.map(({ ended }) => ended));
    }
  }),
);

test.run();
