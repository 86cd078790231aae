/**
 * A small run of the fuzzer of Kafka requests. The proof has a larger one.
 * @long It tries many generated cases.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { isInFull } from '../support/in-full.ts';
import { fuzzBroker } from './kafka-campaign.ts';

const test = suite('generated Kafka requests');

for (const seed of isInFull ? [1, 2] : [1]) {
  test(`every request is answered or refused, and the broker goes on: seed ${seed}`, async () => {
    const { answered, refused, failures } = await fuzzBroker(seed, 3, 1);
    assert.equal(failures, []);
    assert.ok(answered > 600 && refused > 20, `${answered} answered, ${refused} refused`);
  });
}

test.run();
