/** Entries and requests of a user's own state machine: the client sends bytes, and returns answers unchanged. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { clientLimits } from '../../../src/consensus/client/limits.ts';
import { createProposer } from '../../../src/consensus/client/proposer.ts';
import { eventually } from '../../support/deadline.ts';
import { rejection, withBench } from './client-suite.ts';

const test = suite('proposer');

test(
  'changing the bytes after the call makes no difference',
  withBench(async (bench) => {
    const node = bench.node(1);
    const proposer = createProposer(bench.router);
    const bytes = Buffer.from('abc');
    const write = proposer.propose(bytes);
    const read = proposer.query(bytes);
    bytes.fill(0);
    await node.lead(1);
    await node.receives(1);
    await node.receivesReads(1);
    assert.equal(node.commands, ['abc']);
    assert.is(Buffer.from(node.reads[0] as Uint8Array).toString(), 'abc');
    assert.is((node.reads[0] as Uint8Array).buffer.byteLength, 3, 'posted without the pool it was cut from');
    node.answer(...node.writes);
    node.reply(5, () => ['any', 'value']);
    assert.equal(await write, { index: 1, result: 'abc' });
    assert.equal(await read, ['any', 'value']);
  }),
);

test(
  'anything but a Uint8Array is InvalidArgument, and too many bytes are TooLarge',
  withBench(async (bench) => {
    const proposer = createProposer(bench.router);
    const strange: unknown[] = [
      undefined,
      null,
      'text',
      [1],
      new DataView(new ArrayBuffer(1)),
      new Proxy(new Uint8Array(1), {}),
    ];
    for (const bytes of strange) {
      await rejection(proposer.propose(bytes as never), 'InvalidArgument');
      await rejection(proposer.query(bytes as never), 'InvalidArgument');
    }
    await rejection(proposer.query(new Uint8Array(clientLimits.maxOperationBytes + 1)), 'TooLarge');
  }),
);

test(
  "a new leader's store learns which commands a former leader has received, and may answer them at once",
  withBench(async (bench) => {
    const former = bench.node(1);
    const next = bench.node(2);
    const bound = createProposer(bench.router, () => undefined);
    await former.lead(1);
    const answered = bench.write('answered');
    const open = bench.write('open');
    void bound.propose(Buffer.from('bound'), { node: 1 }).catch(() => undefined);
    await former.receives(3);
    former.answer(...former.writes.slice(0, 1));
    await answered;
    await former.follow(2, null);
    void bench.write('unsent');
    await next.lead(2);
    await eventually(() => next.resent.length > 0, 'the message to the store');
    const sent = former.writes.slice(1, 2);
    assert.equal(
      next.resent,
      sent.map(({ session, sequence, fingerprint }) => ({ session, sequence, fingerprint })),
    );
    next.answer(...sent);
    assert.is((await open).result, 'open');
  }),
);

test.run();
