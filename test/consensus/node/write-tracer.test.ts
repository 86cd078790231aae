/** At level `trace`, one write can be followed through the threads of a real cluster. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { leaderAndFollowers, withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';

const test = suite('write tracer');

const STAGES = [
  'proposal received',
  'entry appended',
  'entry sent',
  'entry written',
  'entry committed',
  'entry applied',
  'result sent',
];

test('every stage of a write names its session, sequence and index', () => {
  const lines: Record<string, unknown>[] = [];
  const write = (line: string): void => void lines.push(JSON.parse(line) as Record<string, unknown>);
  return withCluster('trace', { logger: { level: 'trace', write } }, async (cluster) => {
    await leaderAndFollowers(cluster);
    const { index } = await cluster.store().propose({ type: 'register_broker', data: { id: 1, addr: 'one:9092' } });
    const result = await eventually(
      () => lines.find((line) => line['message'] === 'result sent' && line['index'] === index),
      'the line of the result',
    );
    const { session, sequence } = result ?? {};
    assert.match(String(session), /^[0-9a-f-]{36}$/);
    for (const stage of STAGES) {
      const expected = { message: stage, session, sequence, index: stage === 'proposal received' ? undefined : index };
      await eventually(
        () => lines.some((line) => Object.entries(expected).every(([key, value]) => line[key] === value)),
        stage,
      );
    }
    await eventually(() => lines.some((line) => line['message'] === 'vote granted'), 'the line of a vote');
  });
});

test.run();
