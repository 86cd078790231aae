/** Reads that have no answer yet. They wait at the node that was asked, and are sent again if the wait ends there. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import type { ParkedRead } from '../../../src/consensus/engine.ts';
import { answerInPieces, type ResultPiece } from '../../../src/metadata/queries/result-pieces.ts';
import { createTester, type MetadataTester } from '../../metadata/metadata-tester.ts';
import { eventually } from '../../support/deadline.ts';
import { rejection, withBench } from './client-suite.ts';
import type { FakeNode } from './fake-node.ts';

const test = suite('parked reads');

const textOf = (request: unknown): string => Buffer.from(request as Uint8Array).toString();
const isLate = (request: unknown): boolean => textOf(request).startsWith('late');

/** Answers each parked read with its own text. */
function answer(node: FakeNode, index: number, ...reads: FakeNode['parkedReads']): void {
  node.answerParked(
    index,
    reads.map(({ batch, position, request }) => ({ batch, position, value: textOf(request) })),
  );
}

const namesOf = (reads: readonly ParkedRead[]): string[] => reads.map(({ batch, position }) => `${batch}:${position}`);

test(
  'a parked read waits for its answer while others of its batch, and of later ones, are answered',
  withBench(async (bench) => {
    const node = bench.node(1);
    await node.lead(1);
    const late = ['late a', 'late b'].map((text) => bench.read(text));
    const soon = bench.read('soon');
    await node.receivesReads(3);
    node.park(5, isLate);
    assert.equal(Buffer.from((await soon) as Uint8Array).toString(), 'soon');
    const next = bench.read('next');
    await node.receivesReads(4);
    node.reply(6, textOf);
    assert.is(await next, 'next');
    answer(node, 7, ...[...node.parkedReads].reverse());
    assert.equal(await Promise.all(late), ['late a', 'late b']);
    assert.equal(node.forgotten, []);
  }),
);

test(
  'its answer may be an error',
  withBench(async (bench) => {
    const node = bench.node(1);
    await node.lead(1);
    const late = bench.read('late');
    await node.receivesReads(1);
    node.park(5, isLate);
    const error = { code: 'UnknownMember', message: 'gone' } as const;
    node.answerParked(
      6,
      node.parkedReads.map(({ batch, position }) => ({ batch, position, error })),
    );
    assert.is((await rejection(late, 'UnknownMember')).message, 'gone');
  }),
);

test(
  'when its caller gives up, the node is informed, and an answer that crosses this message is ignored',
  withBench(async (bench) => {
    const node = bench.node(1);
    await node.lead(1);
    const controller = new AbortController();
    const calls = [bench.read('late a', { timeoutMs: 30 }), bench.read('late b', { signal: controller.signal })];
    await node.receivesReads(2);
    node.park(5, isLate);
    await rejection(calls[0] as Promise<unknown>, 'Timeout');
    controller.abort();
    await rejection(calls[1] as Promise<unknown>, 'Aborted');
    await eventually(() => node.forgotten.length === 2, 'both are forgotten');
    assert.equal(namesOf(node.forgotten).sort(), namesOf(node.parkedReads).sort());
    answer(node, 6, ...node.parkedReads);
    const other = bench.read('other');
    await node.receivesReads(3);
    node.reply(7, textOf);
    assert.is(await other, 'other');
  }),
);

test(
  'a read that is parked after its caller gave up is forgotten at once',
  withBench(async (bench) => {
    const node = bench.node(1);
    await node.lead(1);
    const call = bench.read('late', { timeoutMs: 30 });
    await node.receivesReads(1);
    await rejection(call, 'Timeout');
    node.park(5, isLate);
    await eventually(() => node.forgotten.length === 1, 'it is forgotten');
  }),
);

test(
  'after a change of leader the new one is asked and the old one is told to forget, unless it has ended',
  withBench(async (bench) => {
    const [first, second, third] = [1, 2, 3].map((id) => bench.node(id)) as [FakeNode, FakeNode, FakeNode];
    await first.lead(1);
    const call = bench.read('late');
    await first.receivesReads(1);
    first.park(5, isLate);
    const marker = bench.read('marker');
    await first.receivesReads(2);
    first.reply(5, textOf);
    await marker;
    await second.lead(2);
    await second.receivesReads(1);
    await eventually(() => first.forgotten.length === 1, 'the old leader forgets');
    second.park(6, isLate);
    answer(first, 7, ...first.parkedReads.map((read) => ({ ...read, request: Buffer.from('from the old one') })));
    const again = bench.read('marker');
    await second.receivesReads(2);
    second.reply(6, textOf);
    await again;
    second.end();
    await third.lead(3);
    await third.receivesReads(1);
    third.park(8, isLate);
    answer(third, 9, ...third.parkedReads);
    assert.is(await call, 'late');
  }),
);

test(
  'local reads are parked too, and stay at their node whichever node leads',
  withBench(async (bench) => {
    const [first, second] = [1, 2].map((id) => bench.node(id)) as [FakeNode, FakeNode];
    await first.lead(1);
    const call = bench.read('late', { consistency: 'local' });
    await eventually(() => first.localReads.length === 1, 'the local read');
    first.park(5, isLate);
    await second.lead(2);
    answer(first, 6, ...first.parkedReads);
    assert.is(await call, 'late');
    assert.equal(first.forgotten, []);
    assert.is(second.localReads.length, 0);
  }),
);

test(
  'an answer in pieces: the next piece is requested until the last has arrived or the caller has gone',
  withBench(async (bench) => {
    const node = bench.node(1);
    await node.lead(1);
    const controller = new AbortController();
    const whole = bench.store().listPartitions('t');
    const left = bench.store().listPartitions('t', { signal: controller.signal });
    left.catch(() => undefined);
    await node.receivesReads(2);
    node.park(5, () => true);
    const [first, second] = node.parkedReads as unknown as [ParkedRead, ParkedRead];
    const tester = createTester(1);
    tester.accept('create_topic', { name: 't', partitions: 2_000, replicationFactor: 1 });
    const [piece, last] = [...piecesOf(tester)] as unknown as [ResultPiece, ResultPiece];
    for (const read of [first, second]) node.postPiece(5, read, piece, false);
    await eventually(() => node.asked.length === 2, 'the next pieces are asked for');
    controller.abort();
    await rejection(left, 'Aborted');
    await eventually(() => node.forgotten.length === 1, 'the node is told');
    assert.equal(namesOf(node.forgotten), namesOf([second]));
    node.postPiece(5, first, last, true);
    assert.equal(
      (await whole).map(({ partition }) => partition),
      Array.from({ length: 2_000 }, (_, partition) => partition),
    );
    assert.is(node.asked.length, 2);
  }),
);

function* piecesOf({ machine }: MetadataTester): Generator<ResultPiece, void, void> {
  const pieces = must(answerInPieces(machine.image(), { type: 'list_partitions', topic: 't' }), 'pieces');
  yield yield* pieces;
}

test(
  'stop ends parked reads',
  withBench(async (bench) => {
    const node = bench.node(1);
    await node.lead(1);
    const call = bench.read('late');
    await node.receivesReads(1);
    node.park(5, isLate);
    const marker = bench.read('marker');
    await node.receivesReads(2);
    node.reply(5, textOf);
    await marker;
    bench.router.stop();
    await rejection(call, 'Stopped');
  }),
);

test.run();
