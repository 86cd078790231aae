/** The mistakes of test writers. Each is played with the service of a plan, and ends with the report of the test. */
import type { Cluster } from '../../../src/index.ts';
import { ORDERS, OUTPUT_TOPICS, WAVES, type Plan } from './plan.ts';
import { PATIENT } from './scenario.ts';
import { GROUP } from './service.ts';
import { WatchedTest } from './watched-test.ts';

interface Mistake {
  /** What a report must have to make the mistake visible. */
  readonly shows: RegExp;
  /** The causes that a report may name. */
  readonly causes?: RegExp;
  readonly needs?: Partial<Plan>;
  readonly createsTopics?: false;
  play(test: WatchedTest): Promise<void>;
}

export const MISTAKES: Record<string, Mistake> = {
  'no wait': {
    shows: /bills: the test looked at .* without waiting/,
    async play(test) {
      const release = await test.startSlow();
      await test.send(ORDERS);
      await test.read(['bills']).finally(release);
    },
  },
  'short wait': {
    shows: /the wait timed out before client biller wrote/,
    causes: /^the wait timed out before/,
    async play(test) {
      const release = await test.startSlow();
      await test.sendAndWait().finally(release);
      await test.until(() => test.isDone());
    },
  },
  'no run': {
    shows: /biller has neither fetched nor written/,
    causes: /^group "\w+" does not exist/,
    async play(test) {
      await test.start({ neverRuns: true });
      await (test.plan.isStrict ? test.sendAndWait() : test.sendAndWait(GROUP, null));
    },
  },
  'other topic': {
    shows: /biller has asked for the messages of purchases/,
    async play(test) {
      await test.createTopics(['purchases']);
      await test.start({ input: 'purchases' });
      await test.sendAndWait();
    },
  },
  'early stop': {
    shows: /orders: .*delivered to no client[^]*biller .*disconnected at/,
    async play(test) {
      await (await test.start()).stop();
      await test.sendAndWait();
    },
  },
  'missing topic': {
    shows: /Refused .*parcels/,
    async play(test) {
      await test.start({ input: 'parcels', neverRuns: true }).catch(() => undefined);
      await test.sendAndWait();
    },
  },
  'misspelt topic': {
    shows: /in topic bils[^]*bills: \d+ message/,
    async play(test) {
      await test.start();
      await test.send(ORDERS);
      await test.until(() => test.isDone());
      await test.waitFor('bils', 1);
    },
  },
  'misspelt group': {
    shows: /group "biling" does not exist \(existing groups: .*billing/,
    causes: /^group "\w+" does not exist/,
    async play(test) {
      await test.start();
      await test.send(ORDERS);
      await test.waitFor('biling', null);
    },
  },
  'late start': {
    shows: /began to read topic orders at its end/,
    async play(test) {
      await test.send(ORDERS);
      await test.start({ beginsAtEnd: true });
      await test.waitFor('bills', 1);
    },
  },
  'offset after a clear': {
    shows: /bills: .* at offsets? [1-9]/,
    async play(test) {
      await test.start();
      await test.send(WAVES[0]);
      await test.until(() => test.isDone());
      await test.cluster.clear(PATIENT);
      await test.begin();
      await test.send(WAVES[1].slice(0, 1));
      await test.until(() => test.isDone());
      await test.read(['bills']);
    },
  },
  'uncommitted transaction': {
    shows: /a transaction that is not committed|\d+ aborted/,
    causes: /transaction/,
    needs: { parts: [] },
    async play(test) {
      await test.start({ transaction: test.plan.isStrict ? 'open' : 'aborted' });
      await test.send(ORDERS);
      await test.until(() => test.isDone());
      await test.waitFor('bills', 1);
    },
  },
  'refused write': {
    shows: /topic bills of client biller was refused with MESSAGE_TOO_LARGE/,
    causes: /^Produce for topic bills/,
    createsTopics: false,
    async play(test) {
      await test.createTopics(['orders', ...OUTPUT_TOPICS.slice(1)]);
      await test.createTopics(['bills'], { 'max.message.bytes': '70' });
      await test.start();
      await test.send(ORDERS);
      await test.until(() => test.ledger.all('produce').some(({ error }) => error !== null));
      await test.waitFor('bills', 1);
    },
  },
  'shared group': {
    shows: /orders: .*to client stray/,
    needs: { partitions: 2 },
    async play(test) {
      await (await test.start()).addReader('stray', GROUP);
      await test.cluster.waitForConsumers(GROUP, { ...PATIENT, members: 2 });
      await test.send(ORDERS);
      await test.until(() => test.isDone());
      await test.waitFor('bills', ORDERS.length + 1);
    },
  },
  'no service': {
    shows: /none was connected/,
    play: (test) => test.sendAndWait(),
  },
};

export async function playMistake(cluster: Cluster, plan: Plan, mistake: Mistake): Promise<WatchedTest> {
  const test = new WatchedTest(cluster, plan);
  try {
    if (mistake.createsTopics !== false) await test.createTopics();
    await test.begin();
    await mistake.play(test);
    await test.report();
  } finally {
    await test.service?.stop();
  }
  return test;
}
