/**
 * Containers that share a volume. Each has its own process ids, so none can look up whether a process of another one is
 * alive.
 * @long It starts several clusters.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { readMetadata } from '../../../src/index.ts';
import { Container, hasContainers } from '../../support/storage/container.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';

const test = suite('containers');
if (!hasContainers)
  console.log('skipped: containers on one volume: unshare makes no PID namespace here (run as root on Linux)');
const inContainers = (name: string, body: () => Promise<void>): void => {
  if (hasContainers) test(name, body);
  else test.skip(name, body);
};

async function brokersIn(dataDir: string): Promise<number[]> {
  return Object.keys((await readMetadata(dataDir)).state.brokers).map(Number);
}

inContainers('a second container and an outside process are refused; after a kill -9 the next one continues', () =>
  withDataDir(async (dataDir) => {
    const first = new Container(dataDir);
    assert.is(await first.said(), 'started');
    assert.is(await first.register(1), 'registered 1');
    const second = new Container(dataDir);
    assert.is(await second.said(), 'DataDirInUse');
    first.signal('SIGKILL');
    await Promise.all([first.end(), second.end()]);
    const third = new Container(dataDir);
    assert.is(await third.said(), 'started');
    assert.is(await third.register(2), 'registered 2');
    await third.end();
    assert.equal(await brokersIn(dataDir), [1, 2]);
  }),
);

inContainers(
  'of two containers that start at once, one gets the folder, whether it is new or of a killed container',
  () =>
    withDataDir(async (dataDir) => {
      for (const round of [1, 2]) {
        const both = [new Container(dataDir), new Container(dataDir)];
        const said = await Promise.all(both.map((container) => container.said()));
        assert.equal([...said].sort(), ['DataDirInUse', 'started'], `round ${round}`);
        both[said.indexOf('started')]?.signal('SIGKILL');
        await Promise.all(both.map((container) => container.end()));
      }
    }),
);

inContainers('a paused container whose folder was taken over stops writing', () =>
  withDataDir(async (dataDir) => {
    const paused = new Container(dataDir);
    assert.is(await paused.said(), 'started');
    assert.is(await paused.register(1), 'registered 1');
    paused.signal('SIGSTOP');
    const next = new Container(dataDir);
    assert.is(await next.said(), 'started');
    assert.is(await next.register(2), 'registered 2');
    paused.signal('SIGCONT');
    // The first write may already be in flight when the loss of the folder is noticed.
    assert.match(await paused.register(3), /^(DataDirInUse|OutcomeUnknown)$/);
    assert.is(await paused.register(4), 'DataDirInUse');
    await paused.end();
    assert.is(await next.register(5), 'registered 5');
    await next.end();
    assert.equal(await brokersIn(dataDir), [1, 2, 5]);
  }),
);

test.run();
