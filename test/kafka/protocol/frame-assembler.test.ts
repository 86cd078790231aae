/** Frames are found in whatever pieces they arrive, and their memory may be used again. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { FrameAssembler } from '../../../src/kafka/protocol/frame-assembler.ts';
import { createRandom, drawInteger } from '../../../src/base/random/random.ts';

const test = suite('frame assembler');

for (const reusesMemory of [false, true]) {
  test(`frames come out as they went in${reusesMemory ? ', one after the other in the same memory' : ''}`, () => {
    const random = createRandom(1);
    const frames = Array.from({ length: 300 }, (_, number) =>
      new Uint8Array(drawInteger(random, 0, number % 50 === 0 ? 300_000 : 300)).fill(number),
    );
    const stream = Buffer.concat(
      frames.flatMap((frame) => {
        const length = Buffer.alloc(4);
        length.writeInt32BE(frame.length);
        return [length, frame];
      }),
    );
    const assembler = new FrameAssembler({ reusesMemory });
    let taken = 0;
    for (let at = 0; at < stream.length;) {
      const end = at + drawInteger(random, 1, drawInteger(random, 0, 2) === 0 ? 5 : 70_000);
      assembler.add(stream.subarray(at, end));
      at = end;
      for (let frame = assembler.take(); frame !== null; frame = assembler.take()) {
        assert.is(Buffer.compare(frame, frames[taken] ?? new Uint8Array(0)), 0, `frame ${taken}`);
        taken += 1;
      }
    }
    assert.equal([taken, assembler.bytes], [frames.length, 0]);
  });
}

test.run();
