/** A link takes faults while its thread starts, which can outlast the wait for a status on a busy machine. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClusterActors } from '../../../src/cluster/hosts/cluster-actors.ts';
import { LinkHost } from '../../../src/cluster/hosts/link-host.ts';
import { createLinkMemory } from '../../../src/consensus/transport/link-recorder.ts';
import { createActorSystem } from '../../../src/runtime/actor-system.ts';

const test = suite('a link that starts');

test('a cut, a fault and a heal wait for its thread', async () => {
  const system = createActorSystem<ClusterActors>(null, false);
  const options = { system, seed: 1, linkMemory: createLinkMemory(), callTimeoutMs: 1, onRestart: () => undefined };
  const link = new LinkHost({ ends: [1, 2], ...options });
  const outcomes = await Promise.allSettled([link.cut(null), link.setFaults({ delayMs: 5 }, null), link.heal()]);
  await link.stop();
  assert.equal(
    outcomes.map(({ status }) => status),
    ['fulfilled', 'fulfilled', 'fulfilled'],
  );
});

test.run();
