/** The file of result hashes finds a changed result, and no damage makes it raise an alarm. */
import fs from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { DEFINED, type DefinedMachine } from '../../../src/consensus/state-machine/state-machine.ts';
import { createNodeDisk } from '../../../src/consensus/storage/node-disk.ts';
import { ResultFile } from '../../../src/consensus/storage/result-file.ts';
import { hashEntries } from '../../../src/consensus/node/hashed-entries.ts';
import { RecordedResults } from '../../../src/consensus/node/recorded-results.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import ledger from '../../support/machines/ledger-machine.ts';

const test = suite('recorded results');
const SLOTS = 2 ** 17;
const definition = Reflect.get(ledger(), DEFINED) as DefinedMachine;

const resultsFrom = (firstIndex: number, letters: string, session = 'one') =>
  hashEntries(
    [],
    Array.from(letters, (result, sequence) => ({ session, sequence, index: firstIndex + sequence, result })),
    definition,
  );

const withRecord = (body: (recorded: RecordedResults, path: string) => void) => () =>
  withDataDir((folder) => {
    const file = new ResultFile(createNodeDisk(), folder);
    body(new RecordedResults(file), join(folder, 'result-hashes'));
    file.close();
    return Promise.resolve();
  });

test(
  'a change is found on both sides of the end of the ring, but not for other entries',
  withRecord((recorded, path) => {
    recorded.record(resultsFrom(SLOTS - 2, 'abcd'));
    const found = ['abcd', 'aXcd', 'abcX'].map((letters) => recorded.compare(resultsFrom(SLOTS - 2, letters))?.index);
    assert.equal(found, [undefined, SLOTS - 1, SLOTS + 1]);
    assert.is(recorded.compare(resultsFrom(2 * SLOTS - 2, 'XXXX')), null);
    assert.is(recorded.compare(resultsFrom(SLOTS - 2, 'XXXX', 'other')), null);
    assert.is(fs.statSync(path).size, 2 ** 20);
  }),
);

test(
  'a file that is cut or changed at any byte raises no alarm',
  withRecord((recorded, path) => {
    const results = resultsFrom(1, 'abcd');
    recorded.record(results);
    const whole = fs.readFileSync(path);
    for (const [position, byte] of whole.entries()) {
      for (const damaged of [whole.subarray(0, position), whole.with(position, byte ^ 1)]) {
        fs.writeFileSync(path, damaged);
        assert.is(recorded.compare(results), null);
      }
    }
  }),
);

test(
  'a file that is missing or cannot be opened fails nothing',
  withRecord((recorded, path) => {
    assert.is(recorded.compare(resultsFrom(1, 'a')), null);
    fs.mkdirSync(path);
    recorded.record(resultsFrom(1, 'a'));
    assert.is(recorded.compare(resultsFrom(1, 'X')), null);
  }),
);

test(
  'the stored form of a slot does not change',
  withRecord((recorded, path) => {
    fs.writeFileSync(path, Buffer.from('0000000000000000cd516a536b796913', 'hex'));
    assert.equal(
      ['a', 'X'].map((letter) => recorded.compare(resultsFrom(1, letter))?.index),
      [undefined, 1],
    );
  }),
);

test.run();
