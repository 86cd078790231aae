/**
 * `watchLinks()` on a running cluster, and its events over HTTP.
 * @long Each test starts a cluster.
 */
import { throws } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { LinkWatches } from '../../../src/cluster/link-watches.ts';
import { describeLinkItem } from '../../../src/consensus/transport/link-item-text.ts';
import type { FaultItem } from '../../../src/consensus/transport/link-items.ts';
import type { LinkItem } from '../../../src/index.ts';
import { startCommand } from '../../support/cli/command.ts';
import { withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import { Events } from '../../support/service/event-reader.ts';
import { ask, withService } from '../../support/service/service.ts';

const test = suite('watchLinks()');
const PATIENT = { nodes: 3, proposalTimeoutMs: 60_000 };
const BROKER = { id: 1, addr: 'quince:9092' };

/** Reads until lines have matched these patterns, in this order. */
async function readUntil(items: AsyncIterable<LinkItem>, ...patterns: string[]): Promise<LinkItem[]> {
  const read: LinkItem[] = [];
  for await (const item of items) {
    read.push(item);
    if (new RegExp(patterns[0] ?? '').test(describeLinkItem(item))) patterns.shift();
    if (patterns.length === 0) break;
  }
  assert.equal(patterns, []);
  return read;
}

test('an election comes in its order, without heartbeats', () =>
  withCluster('election', PATIENT, async (cluster) => {
    const former = await cluster.waitForLeader();
    const watch = cluster.watchLinks();
    await former.kill();
    await cluster.store().registerBroker(BROKER);
    const { leader, term } = await cluster.status();
    const items = await readUntil(
      watch,
      `node ${former.id} is stopped`,
      `node ${leader} is candidate in term ${term}`,
      `^${leader}→. requestVote term ${term}`,
      `→${leader} voteResponse term ${term}, granted true`,
      `node ${leader} is leader in term ${term}`,
      `^${leader}→. appendEntries term ${term}.* entries [12]`,
      `→${leader} appendResponse term ${term}, success true`,
    );
    assert.ok(items.every(({ kind, at }) => !kind.startsWith('heartbeat') && Math.abs(at - Date.now()) < 60_000));
  }));

test("a deposed leader's append is dropped, and its log is repaired", () =>
  withCluster('repair', { ...PATIENT, electionTimeoutMs: 1_000 }, async (cluster) => {
    const store = cluster.store();
    await store.registerBroker(BROKER);
    const { id } = await cluster.waitForLeader();
    const watch = cluster.watchLinks();
    await cluster.partition([[id], cluster.nodeIds.filter((other) => other !== id)]);
    await store.registerBroker({ ...BROKER, id: 2 });
    await cluster.heal();
    await readUntil(
      watch,
      `^${id}→. appendEntries.*dropped`,
      'is leader',
      `node ${id} discards`,
      `^${id}→.*success true`,
    );
  }));

test('it follows an added and a restarted node, and has heartbeats on request', () =>
  withCluster('members', { ...PATIENT, nodes: 2 }, async (cluster) => {
    await cluster.transferLeadership(1);
    const watch = cluster.watchLinks({ heartbeats: true });
    await cluster.addNode();
    await cluster.node(3).kill();
    await cluster.node(3).restart();
    await readUntil(watch, '→3 appendEntries', 'node 3 is stopped', 'node 3 is (follower|learner)', '→3 heartbeat ');
  }));

test('it ends at an abort, at return() and with its cluster, and refuses an unknown option', () =>
  withCluster('ends', { nodes: 1 }, async (cluster) => {
    const caller = new AbortController();
    const aborted = Array.fromAsync(cluster.watchLinks({ signal: caller.signal }));
    const stopped = Array.fromAsync(cluster.watchLinks());
    const returned = cluster.watchLinks()[Symbol.asyncIterator]();
    const next = returned.next();
    caller.abort();
    await returned.return?.();
    assert.equal([await aborted, (await next).done], [[], true]);
    throws(() => cluster.watchLinks({ heartbeat: true } as never), /heartbeats/);
    await cluster.stop();
    assert.equal((await stopped).map(describeLinkItem), ['node 1 is stopped']);
  }));

test('a reader that never runs out of items lets the timers of its thread run', async () => {
  const watches = new LinkWatches();
  const watch = watches.subscribe(false, AbortSignal.timeout(1));
  const endsAt = Date.now() + 10_000;
  watches.recorder.discard(1, 1);
  for await (const _ of watch) {
    assert.ok(Date.now() < endsAt, 'the signal has not aborted');
    watches.recorder.discard(1, 1);
  }
});

test('conclave watch prints the messages, which the service sends only on request', () =>
  withCluster('printed', PATIENT, (cluster) =>
    withService(cluster, { readOnly: true }, async (service) => {
      const watch = startCommand(['watch', '--include', 'raft,heartbeats', '--url', service.url]);
      await watch.waitForOutput('a heartbeat', (stdout) =>
        / {2}raft +\d→\d heartbeat term \d+, commitIndex/.test(stdout),
      );
      watch.child.kill('SIGINT');
      await watch.ended;
      assert.match((await ask(service, 'GET /v1/events?include=heartbeats')).text, 'include raft,heartbeats');
      const events = await Events.open(service);
      await cluster.store().registerBroker(BROKER);
      await eventually(() => events.told.some(({ event }) => event === 'metadata'), 'the change');
      assert.not.ok(events.told.some(({ event }) => event === 'raft'));
    }),
  ));

test('a stream of raft has no heartbeats, even while another stream has them', () =>
  withCluster('streams', PATIENT, (cluster) =>
    withService(cluster, {}, async (service) => {
      const plain = await Events.open(service, '?include=raft');
      const full = await Events.open(service, '?include=raft,heartbeats');
      const has = (events: Events, wanted: string) => events.of<LinkItem>('raft').some(({ kind }) => kind === wanted);
      await eventually(() => has(full, 'heartbeat'), 'a heartbeat');
      await cluster.node(3).kill();
      await eventually(() => plain.of<LinkItem>('raft').map(describeLinkItem).includes('node 3 is stopped'), 'the end');
      assert.not.ok(has(plain, 'heartbeat'));
    }),
  ));

test('only a stream has the faults, and it names the direction of a cut', () =>
  withCluster('faults', PATIENT, (cluster) =>
    withService(cluster, {}, async (service) => {
      const watch = cluster.watchLinks();
      const events = await Events.open(service, '?include=raft');
      await cluster.link(1, 2).cut({ from: 2 });
      await cluster.link(1, 2).heal();
      await cluster.node(3).kill();
      await eventually(() => events.of('fault').length === 2, 'the faults');
      assert.equal(events.of<FaultItem>('fault').map(describeLinkItem), ['link 2→1 is cut', 'link 1–2 is healed']);
      const lines = (await readUntil(watch, 'node 3 is stopped')).map(describeLinkItem);
      assert.not.match(lines.join('\n'), /^link/m);
    }),
  ));

test.run();
