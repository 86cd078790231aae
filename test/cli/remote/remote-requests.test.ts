/** The verbs for a running cluster: their arguments, the requests that they send, and which arguments are refused. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseCommandLine } from '../../../src/cli/command-line.ts';
import { cannedAnswers } from '../../support/cli/canned-cluster.ts';
import { complaintOf, parseVerb, runVerb } from '../../support/cli/canned-remote.ts';

const test = suite('remote requests');

test('address, format and time-out come from the arguments, with defaults', () => {
  const { options } = parseVerb('topic list');
  assert.equal(options, {
    url: 'http://127.0.0.1:7400',
    token: null,
    output: 'table',
    headers: true,
    timeoutMs: null,
    watch: false,
    untilHealthy: false,
  });
  const all = parseVerb('topic list --url localhost:7500/ --token t -o wide --no-headers --timeout 5 --watch');
  assert.equal(all.options, {
    url: 'http://localhost:7500',
    token: 't',
    output: 'wide',
    headers: false,
    timeoutMs: 5_000,
    watch: true,
    untilHealthy: false,
  });
  assert.equal(parseVerb('health --exit-when-healthy').options.untilHealthy, true);
  for (const url of ['ftp://x', 'http://', 'http://u:p@x', 'http://x/?a=b', ':']) {
    assert.match(complaintOf(`topic list --url ${url}`), /It must be like http/);
  }
});

const asked: readonly (readonly [words: string, ...sent: unknown[]])[] = [
  ['status', 'GET /status'],
  ['health', 'GET /health'],
  ['topic list', 'GET /topics'],
  ['topic describe orders', 'GET /topics/orders'],
  ['topic create orders', 'POST /topics', { name: 'orders' }],
  [
    'topic create orders --partitions 12 --replication-factor 3 --config retention.ms=5 --config preallocate=true',
    'POST /topics',
    {
      name: 'orders',
      partitions: 12,
      replicationFactor: 3,
      config: { retentionMs: 5, extra: { preallocate: 'true' } },
    },
  ],
  ['topic delete orders', 'DELETE /topics/orders'],
  [
    'topic alter audit --config cleanup.policy+=delete --config retention.ms=5 --delete-config segment.ms --dry-run',
    'PATCH /topics/audit/configs',
    {
      changes: [
        { key: 'cleanup.policy', op: 'append', value: 'delete' },
        { key: 'retention.ms', op: 'set', value: '5' },
        { key: 'segment.ms', op: 'delete' },
      ],
      validateOnly: true,
    },
  ],
  ['topic alter orders --partitions 2', 'POST /topics/orders/partitions', { total: 2 }],
  ['partition list', 'GET /partitions'],
  ['partition list orders', 'GET /partitions?topic=orders'],
  ['partition list --reassigning', 'GET /reassignments'],
  [
    'partition reassign orders:0 4,1,3',
    'POST /reassignments',
    { changes: [{ topic: 'orders', partition: 0, replicas: [4, 1, 3] }] },
    'GET /brokers',
  ],
  [
    'partition reassign orders:0 --cancel',
    'POST /reassignments',
    { changes: [{ topic: 'orders', partition: 0, replicas: null }] },
  ],
  ['partition elect', 'POST /elections', { kind: 'preferred' }],
  [
    'partition elect orders:0 a.b:12 --unclean',
    'POST /elections',
    {
      kind: 'unclean',
      partitions: [
        { topic: 'orders', partition: 0 },
        { topic: 'a.b', partition: 12 },
      ],
    },
  ],
  ['topic empty orders', 'POST /topics/orders/empty'],
  ['broker list', 'GET /brokers'],
  ['broker describe 1', 'GET /brokers/1', 'GET /balance'],
  [
    'broker register 7 127.0.0.1:9098 --rack rack-1',
    'POST /brokers',
    { id: 7, addr: '127.0.0.1:9098', rack: 'rack-1' },
  ],
  ['broker unregister 7', 'DELETE /brokers/7'],
  ['broker drain 2', 'POST /brokers/2/drain'],
  ['broker kill 2', 'POST /brokers/2/kill'],
  ['broker restart 2 --wipe', 'POST /brokers/2/restart', { wipe: true }],
  ['group list', 'GET /groups'],
  ['group describe billing', 'GET /groups/billing'],
  ['group delete billing', 'DELETE /groups/billing'],
  ['node list', 'GET /nodes'],
  ['node add', 'POST /nodes'],
  ['node remove 3', 'DELETE /nodes/3'],
  ['node kill 1', 'POST /nodes/1/kill'],
  ['node kill leader', 'GET /status', 'POST /nodes/1/kill'],
  ['node stop 2', 'POST /nodes/2/stop'],
  ['node restart 2', 'POST /nodes/2/restart', {}],
  ['node restart 2 --wipe', 'POST /nodes/2/restart', { wipe: true }],
  ['node pause 2', 'POST /nodes/2/pause'],
  ['node resume 2', 'POST /nodes/2/resume'],
  ['node transfer 2', 'POST /nodes/2/transfer'],
  ['node snapshot 2', 'POST /nodes/2/snapshot'],
  ['link list', 'GET /links'],
  ['link cut 1 2', 'POST /links/1/2/cut', {}],
  ['link cut 1 2 --from 2', 'POST /links/1/2/cut', { from: 2 }],
  ['link delay 1 2 20ms', 'POST /links/1/2/faults', { delayMs: 20 }],
  [
    'link delay 1 2 5ms..20ms --drop 1% --duplicate 0.5 --reorder 1 --from 1',
    'POST /links/1/2/faults',
    { delayMs: [5, 20], dropRate: 0.01, duplicateRate: 0.5, reorderRate: 1, from: 1 },
  ],
  ['link drop 1 2 10% --delay 1s', 'POST /links/1/2/faults', { delayMs: 1_000, dropRate: 0.1 }],
  ['link partition 1 2,3', 'POST /partition', { groups: [[1], [2, 3]] }],
  ['link heal 1 2', 'POST /links/1/2/heal'],
  ['link heal', 'POST /heal'],
];

test('the flags of faults become the members of their bodies', async () => {
  const expected = {
    'request disturb --api Produce,EndTxn --transactional-id pay --after-effect --disconnect --duration 4s':
      '["POST /disturbances",{"api":["Produce","EndTxn"],"durationMs":4000,"transactionalId":"pay","disconnect":true,"afterEffect":true}]',
    'request disturb --client-id a --group b --offset 3 --error 7 --no-after-effect':
      '["POST /disturbances",{"error":7,"clientId":"a","group":"b","offset":3,"afterEffect":false}]',
    'request disturb --end-fetch-at 0 --count all': '["POST /disturbances",{"endFetchAt":0,"count":"all"}]',
    'request wait 1 --answered': '["POST /disturbances/1/wait",{"answered":true}]',
    'group evict billing one': '["POST /groups/billing/evict",{"member":"one"}]',
    'group rebalance billing': '["POST /groups/billing/rebalance",{}]',
    'transaction expire pay': '["POST /transactions/pay/expire"]',
    'partition move-leader orders:0 2': '["POST /leaders",{"topic":"orders","partition":0,"broker":2}]',
  };
  for (const [words, sent] of Object.entries(expected)) assert.is(JSON.stringify((await runVerb(words)).sent), sent);
  assert.match(complaintOf('request disturb --after-effect'), /Specify --error, --delay/);
});

for (const [words, ...sent] of asked) {
  test(`${words}: its requests`, async () => {
    assert.equal((await runVerb(words)).sent, sent);
  });
}

test('as JSON, each prints one line: the answer of the cluster, where it has one', async () => {
  for (const [words, ...sent] of asked) {
    const { shown } = await runVerb(`${words} -o json`);
    assert.not.match(shown, /\n/, words);
    const calls = sent.filter((each) => typeof each === 'string');
    const answered = cannedAnswers[calls.at(-1) ?? ''];
    if (answered !== undefined && calls.length === 1) assert.equal(JSON.parse(shown), answered, words);
  }
});

test('a token that no header can carry is refused without being shown', () => {
  const words = ['topic', 'list', '--token', 'two words'];
  const told = (error: Error): boolean => /visible ASCII/.test(error.message) && !/two words/.test(error.message);
  assert.throws(() => parseCommandLine(words, { stdout: () => undefined, columns: 100 }), told);
});

test('a verb with a missing or wrong argument names it', () => {
  const complaints: [words: string, told: RegExp][] = [
    ['topics list', /Unknown command 'topics' \(Did you mean topic\?\)/],
    ['topic lst', /Unknown command 'lst' \(Did you mean list\?\)/],
    ['topic create orders --partition 3', /Unknown option '--partition' \(Did you mean --partitions\?\)/],
    ['topic create', /Missing required argument 'name'/],
    ['topic create a b', /Too many arguments/],
    ['topic', /needs a subcommand/],
    ['topic create orders --partitions 0', /from 1 to/],
    ['topic create orders --config retention.ms', /--config must be KEY=VALUE, but got "retention\.ms"/],
    ['topic create orders --config retention.msx=5', /--config: .*retention\.msx.*Did you mean "retention\.ms"/],
    ['topic create orders --config cleanup.policy+=compact', /Use KEY=VALUE/],
    ['topic alter orders', /Nothing to alter/],
    ['topic alter orders --partitions 3 --dry-run', /only for settings/],
    ['topic describe ..', /"\.\." is not a valid name/],
    ['topic list -o yaml', /Allowed choices are table, wide, json/],
    ['partition reassign', /Specify a partition/],
    ['partition reassign orders:0', /Specify the new brokers/],
    ['partition reassign orders', /It must be like orders:0/],
    ['partition reassign orders:0 a,b', /It must be like 1,2,3/],
    ['partition reassign orders:0 1,2 --cancel', /without brokers/],
    ['partition reassign --file /nowhere/moves.json', /Cannot read \S+moves\.json/],
    ['partition elect --unclean', /the partitions must be named/],
    ['broker register x y', /number/],
    ['broker update 1 --resource cores=8', /like cpuCores=8/],
    ['run --state-machine bank.js -- node app.js', /write conclave up --state-machine FILE/],
    ['node kill', /Missing required argument 'id'/],
    ['node kill two', /number of a node, or: leader|It must be/],
    ['link cut 1', /Missing required argument 'b'/],
    ['link cut 1 2 --from 3', /--from must be an end of this link \(1 or 2\), but got 3/],
    ['link drop 1 2 110%', /a fraction such as 0\.1 or 10%/],
    ['link delay 1 2 soon', /It must be a time such as/],
    ['link partition 1,2', /at least two groups/],
    ['link heal 1', /Specify both ends/],
    ['watch --include everything', /cluster,metadata,status/],
    ['watch --from-index -1', /argument missing|an integer/],
  ];
  for (const [words, told] of complaints) assert.match(complaintOf(words), told, words);
});

test.run();
