/**
 * What does a call from another process cost? One definition with synced writes, through `connect()`, through
 * `fetch()` on the JSON route, and through the client of an embedded cluster.
 */
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { builtFile } from '../src/base/platform/built-files.ts';
import { connect, startCluster } from '../src/index.ts';
import { withDataDir } from './load/data-dir.ts';
import { contender, countText, inTurnsByClients, rateFigure, shareFigure, turnsBesidePeer } from './load/in-turns.ts';
import jobs, { jobsMachine } from './load/jobs-machine.ts';
import { findFreePorts } from './peers/free-ports.ts';
import { ServerProcesses } from './peers/server-processes.ts';
import type { Figure } from './report/figure.ts';

const COMMAND = fileURLToPath(builtFile('src/cli/main.js'));
/** It replaces one in the environment. */
const TOKEN = randomUUID();
const CLIENTS = [1, 256];
const RECORDS = 1_000;
const SIDES = { remote: 'connect()', json: 'the JSON route', embedded: 'the embedded client' } as const;
type Side = keyof typeof SIDES;

export function measureServed({ quick }: { readonly quick: boolean }): Promise<Figure[]> {
  return withDataDir(async (folder) => {
    const address = `127.0.0.1:${(await findFreePorts(1)).join()}`;
    const url = `http://${address}`;
    await using servers = new ServerProcesses('up');
    const flags = [
      '--state-machine',
      fileURLToPath(jobsMachine),
      '--data',
      join(folder, 'served'),
      '--listen',
      address,
    ];
    servers.start(process.execPath, [COMMAND, 'up', ...flags], { CONCLAVE_TOKEN: TOKEN });
    await using served = await servers.whenReady(() => connect(url, { token: TOKEN }));
    await using cluster = await startCluster({ stateMachine: jobsMachine, dataDir: join(folder, 'embedded') });
    const remote = served.client(jobs);
    const embedded = cluster.client(jobs);
    await Promise.all([remote.add(RECORDS), embedded.add(RECORDS)]);
    let sequence = 0;
    const nextId = (): number => (sequence += 1) % RECORDS;
    const commands = await compare('commands', quick, {
      remote: () => remote.retry(nextId()),
      json: () => post(url, 'retry', { args: [nextId()], requestId: randomUUID() }),
      embedded: () => embedded.retry(nextId()),
    });
    const queries = await compare('queries', quick, {
      remote: () => remote.count(),
      json: () => post(url, 'count', {}),
      embedded: () => embedded.count(),
    });
    return [...commands, ...queries];
  });
}

async function compare(kind: string, quick: boolean, calls: Record<Side, () => Promise<unknown>>): Promise<Figure[]> {
  const contenders = {
    remote: contender(calls.remote),
    json: contender(calls.json),
    embedded: contender(calls.embedded),
  };
  const results = await inTurnsByClients(contenders, CLIENTS, { ...turnsBesidePeer(quick), rounds: 3 });
  return [...results].flatMap(([clients, bySide]) => {
    const nameOf = (side: Side): string => `${kind} through ${SIDES[side]}, ${countText(clients)}`;
    const shareOf = (side: Side): Figure =>
      shareFigure(`${nameOf('remote')}, beside ${SIDES[side]}`, bySide.remote, bySide[side]);
    const rates = (Object.keys(SIDES) as Side[]).map((side) => rateFigure(nameOf(side), bySide[side]));
    return [...rates, shareOf('json'), shareOf('embedded')];
  });
}

async function post(url: string, name: string, body: object): Promise<void> {
  const headers = { 'Content-Type': 'application/json', Authorization: `Bearer ${TOKEN}` };
  const request = { method: 'POST', headers, body: JSON.stringify(body) };
  const response = await fetch(`${url}/v1/calls/${name}`, request);
  const result: unknown = await response.json();
  if (!response.ok) throw new Error(`${name} failed: ${JSON.stringify(result)}`);
}
