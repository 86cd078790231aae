/** A sweep over link delays, and its results as CSV, as curves, and with a note on a busy machine. */
import { mkdtempDisposableSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mock } from 'node:test';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { fitTimeouts } from '../../bench/harness/link-delays.ts';
import { nameOf } from '../../bench/harness/measurement.ts';
import { resolveOptions } from '../../bench/harness/options.ts';
import { timePolledMs } from '../../bench/load/clock.ts';
import { describeMovedLeaders } from '../../bench/harness/thread-notes.ts';
import { otherCpuBetween } from '../../bench/harness/other-programs.ts';
import {
  benchmark,
  drawCurves,
  formatCsv,
  formatTable,
  type Load,
  type LoadContext,
  type Measurement,
} from '../../bench/index.ts';
import { ThreadMeter } from '../../src/consensus/metrics/thread-meter.ts';
import { runCommand } from '../support/cli/command.ts';

const test = suite('sweeps');

function row(fields: Partial<Measurement> = {}): Measurement {
  const latency = { p50Us: 1500, p90Us: 2000, p99Us: 3000, p999Us: 4000, longestUs: 5000 };
  const figures = {
    operationsPerSecond: 12_345.678_91,
    repeats: [1],
    spreadPercent: 2,
    latency,
    cpuUs: null,
    failed: 0,
  };
  return { load: 'mix', nodes: 3, clients: 256, durability: 'memory', ...figures, ...fields };
}

test('every link is delayed in the runs, even after a hook has replaced its faults, but not in setup and teardown', async () => {
  const seen: string[] = [];
  const record = async ({ cluster }: LoadContext): Promise<void> => {
    const directions = (await cluster.metrics()).links.flatMap((link) => link.directions);
    const faults = directions
      .map((direction) => Object.values(direction.faults).sort().join('+'))
      .sort()
      .join();
    if (seen.at(-1) !== faults) seen.push(faults);
  };
  const load: Load = {
    name: 'reads',
    setup: record,
    beforeRun: ({ cluster }) => cluster.link(1, 2).setFaults({ duplicateRate: 1 }, { from: 1 }),
    operation: ({ store }) => store.listBrokers(),
    afterRun: record,
    teardown: record,
  };
  const result = await benchmark(load, { linkDelayMs: [0, 200], clients: [1], warmUpMs: 0, runMs: 100, repeats: 1 });
  assert.equal(seen, [',,,,,', ',,,,,1', '1+200,200,200,200,200,200', ',,,,,1']);
  assert.ok((result.measurements[1]?.latency?.p50Us ?? 0) > 390_000);
  assert.match(formatTable(result), /STORAGE +DELAY.*\n.*memory +0 ms.*\n.*memory +200 ms/);
});

test('the delay between the regions outlives what a load does to the links, and a raised timeout is reported', async () => {
  const seen: string[] = [];
  const load: Load = {
    name: 'heals',
    maxOperations: 1,
    async operation({ cluster }) {
      const link = cluster.link(1, 3);
      for (const act of [() => cluster.heal(), () => link.heal(), () => link.setFaults({}), () => cluster.reset()]) {
        await act();
        const { links } = await cluster.status();
        seen.push(links.map(({ delays = [] }) => delays.map(({ delayMs }) => delayMs).join('+')).join());
      }
    },
  };
  const result = await benchmark(load, { linkDelayMs: [31], regions: [[1, 2]], clients: [1], warmUpMs: 0, repeats: 1 });
  assert.equal([...new Set(seen)], [',31+31,31+31']);
  assert.match(formatTable(result), /regions 1,2 are delayed[^]*election timeout is raised to 310 ms/);
  assert.throws(() => resolveOptions({ regions: [[1]] }), /Also set linkDelayMs/);
});

test('a comparison warns of another election timeout, and a file named "-" is refused', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'conclave-sweep-'));
  const bench = (flags: string): ReturnType<typeof runCommand> =>
    runCommand(`bench ops --only getPartition --nodes 1 --warm-up-ms 0 --run-ms 20 --repeats 1 ${flags}`.split(' '));
  const before = process.cwd();
  try {
    process.chdir(folder);
    assert.match((await bench('--csv -')).stderr, '--csv cannot write to standard output');
    await bench('--link-delay-ms 0,40 --json run.json');
    const { stderr } = await bench('--link-delay-ms 0,50 --compare run.json');
    assert.match(stderr, 'electionTimeoutMs was 400, and is now 500');
  } finally {
    process.chdir(before);
    rmSync(folder, { recursive: true });
  }
});

test('the length of a run and the timeouts fit the longest delay, unless they are set', () => {
  const slow = { linkDelayMs: [0, 250] };
  assert.equal(
    [slow, { ...slow, runMs: 7 }, { linkDelayMs: [5] }].map((each) => resolveOptions(each).runMs),
    [5_000, 7, 400],
  );
  assert.equal(fitTimeouts(slow), { electionTimeoutMs: 2_500, proposalTimeoutMs: 10_000 });
  assert.is(fitTimeouts(slow, { electionTimeoutMs: 99 }).electionTimeoutMs, 99);
  for (const linkDelayMs of [[], [-1], [5, 5], [5_001], 5 as never])
    assert.throws(() => resolveOptions({ linkDelayMs }), /linkDelayMs/);
});

test('only a row without a delay has the name of a row in an earlier saved run', () => {
  assert.is(nameOf(row({ linkDelayMs: 0 })), 'mix, 3 nodes, 256 clients, memory');
  assert.is(nameOf(row({ linkDelayMs: 5 })), 'mix, 3 nodes, 256 clients, memory, 5 ms delay');
});

test('CSV has plain numbers, and names stay text', () => {
  const cells = { mix: 'mix', '=1+1': "'=1+1", ' @a': "' @a", '-a,"b"': `"'-a,""b"""` };
  for (const [load, cell] of Object.entries(cells))
    assert.is(
      formatCsv({ measurements: [row({ load })] }).split('\n')[1],
      `${cell},3,256,memory,0,,12345.679,1500,3000,5000,,2,0,,,,,,,,`,
    );
  assert.match(
    formatCsv({ measurements: [row({ checkout: row({ operationsPerSecond: 77 }) })] }),
    /checkout.operationsPerSecond.*\n.*,77,/,
  );
});

test("a row has its leader and its busiest thread, for which the hooks' work does not count", async () => {
  // This thread counts as idle, apart from the loads' work, so that no stall of the machine can change its share.
  let activeSeconds = 0;
  const work = () => void (activeSeconds += 1e6);
  const meter = mock.method(ThreadMeter.prototype, 'read', () => ({ activeSeconds, idleSeconds: process.uptime() }));
  const clusterOptions = { electionTimeoutMs: 60_000 };
  const loads: Load[] = [
    {
      name: 'slow caller',
      clusterOptions,
      operation({ store }) {
        work();
        return store.listBrokers();
      },
    },
    {
      name: 'slow hooks',
      clusterOptions,
      beforeRun: work,
      operation: ({ store }) => store.listBrokers(),
      afterRun: work,
    },
  ];
  const options = { nodes: [2], linkDelayMs: [40], clients: [1], warmUpMs: 0, runMs: 200, repeats: 2 };
  const [caller, hooks] = (await benchmark(loads, options).finally(() => meter.mock.restore())).measurements;
  assert.equal([typeof caller?.leader, caller?.busiest?.thread], ['number', 'host']);
  assert.match(String(hooks?.busiest?.thread), /^(node|store|link) /);
});

test("the host's polling for the next scheduled time does not count as its work", async () => {
  // This thread is busy exactly while it polls.
  const read = () => ({
    activeSeconds: timePolledMs() / 1_000,
    idleSeconds: process.uptime() - timePolledMs() / 1_000,
  });
  const meter = mock.method(ThreadMeter.prototype, 'read', read);
  const before = timePolledMs();
  const load: Load = { name: 'light', operation: ({ store }) => store.listBrokers() };
  const options = { nodes: [1], clients: [1], rate: [1_000], warmUpMs: 0, runMs: 300, repeats: 1 };
  const [measured] = (await benchmark(load, options).finally(() => meter.mock.restore())).measurements;
  assert.ok(timePolledMs() > before);
  assert.is.not(measured?.busiest?.thread, 'host');
});

test('a rate that a busy store has not reached gets no advice to add clients', () => {
  const schedule = { isReached: false, dropped: 5, isLimitedByClients: true, lateness: row().latency as never };
  const noteFor = (thread: string, share: number) =>
    formatTable({ measurements: [row({ rate: 100, schedule, busiest: { thread, share } })] });
  assert.match(noteFor('store 1', 0.97), 'store 1 was 97 % busy');
  assert.not.match(noteFor('store 1', 0.97), '--clients');
  for (const note of [noteFor('store 1', 0.4), noteFor('node 1', 0.97)])
    assert.match(note, '--clients may be the limit');
});

test('the CSV has them, and the rows that share a thread or a leader share a line below the table', () => {
  const regions = [[1], [2, 3]];
  const measurements = [
    row({ regions, leader: 3, busiest: { thread: 'store 1', share: 0.5 } }),
    row({ regions, leader: 3, busiest: { thread: 'host', share: 0.9 } }),
    row({ regions, leader: 3, busiest: { thread: 'store 1', share: 0.75 } }),
    row({ regions, leader: 3, busiest: { thread: 'store 1', share: 0.6 } }),
  ];
  assert.match(formatCsv({ measurements }), /,leader,busiestThread,busiestShare,problems\n.*,3,store 1,0\.5,\n/);
  const table = formatTable({ measurements });
  assert.match(table, '\nLeader: node 3.\n');
  assert.match(
    table,
    'Busiest thread in rows 1,3-4: store 1 (50 to 75 %).\nBusiest thread in row 2: host, where the load itself runs (90 %).',
  );
  assert.not.match(formatTable({ measurements: [row({ leader: 3 })] }), /Leader|Busiest/);
});

test('a comparison warns only if the leaders were in different regions', () => {
  const ledBy = (leader: number) => row({ regions: [[1], [2, 3]], linkDelayMs: 50, leader });
  assert.match(describeMovedLeaders([ledBy(1)], [ledBy(3)]).join(), /node 1 led, but node 3 .* the saved run/);
  assert.match(describeMovedLeaders([{ ...ledBy(1), checkout: ledBy(2) }], []).join(), /node 2 .* the checkout/);
  for (const saved of [ledBy(2), ledBy(3), row({ linkDelayMs: 50 })])
    assert.equal(describeMovedLeaders([ledBy(2)], [saved]), []);
});

test('curves need three values, run from left to right, and omit rows without a result', () => {
  const measurements = [3, 5].flatMap((nodes) =>
    [50, 0, 5].map((linkDelayMs) => row({ load: '<a>', nodes, linkDelayMs })),
  );
  measurements.push(row({ load: 'failing', linkDelayMs: 0, operationsPerSecond: 0, latency: null }));
  const files = drawCurves({ measurements });
  assert.equal(
    [...files].map(([name, svg]) => [name, svg.match(/<circle/g)?.length]),
    [
      ['throughput-by-link-delay.svg', 6],
      ['latency-by-link-delay.svg', 12],
    ],
  );
  for (const svg of files.values()) {
    assert.match(svg, />0<.*\n.*>5<.*\n.*>50<.*\n.*>3 nodes<.*\n.*>5 nodes</);
    assert.not.match(svg, /NaN|Infinity|undefined|<a>|busy/);
  }
  const busy = drawCurves({ measurements: measurements.map((each) => ({ ...each, otherCpuPercent: 50 })) });
  assert.match([...busy.values()].join(), 'on a busy machine');
});

test('only the CPU time of other programs gets a note', () => {
  const table = (ownMs: number, busyMs: number): string => {
    const others = otherCpuBetween({ ownMs: 0, busyMs: 0, idleMs: 0 }, { ownMs, busyMs, idleMs: 0 });
    return formatTable({ measurements: [row(others), row()] });
  };
  assert.match(table(1_000, 2_000), 'busy during 1 of 2 rows, with up to 50 %');
  assert.not.match(table(1_900, 2_000) + table(5, 20), 'busy');
});

test('the command writes the CSV and the curves', async () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'conclave-sweep-'));
  const folder = temporary.path;
  const csv = join(folder, 'rows.csv');
  const words = 'bench ops --only getPartition --nodes 1 --link-delay-ms 0,1,2 --warm-up-ms 0 --run-ms 50 --repeats 1';
  const { stderr } = await runCommand([...words.split(' '), '--csv', csv, '--charts', folder]);
  assert.equal(
    readdirSync(folder).sort(),
    ['latency-by-link-delay.svg', 'rows.csv', 'throughput-by-link-delay.svg', 'throughput.svg', 'timeline.svg'],
    stderr,
  );
  assert.match(readFileSync(csv, 'utf8'), /^load,.*\n(getPartition,1,256,memory,[012],.*\n){3}$/);
});

test.run();
