/**
 * Compares the states of a definition at the end of a test, since a command may store the time and return nothing.
 * Other state machines may have different snapshots on correct replicas.
 */
import type { Format } from '../../typed/format.js';
import type { ClusterHost } from '../hosts/cluster-host.js';

/** Leaves out the nodes that do not respond, and compares only those at the same log index. */
export async function compareStates({ nodes, replicas, options }: ClusterHost, format: Format): Promise<void> {
  if (!options.compareResults) return;
  const dumps = Array.from(nodes.values(), async ({ id, paused, instance }) => {
    const dump = paused
      ? undefined
      : await instance?.store
          .within(options.proposalTimeoutMs)
          .dump(true)
          .catch(() => undefined);
    return dump === undefined ? [] : [{ id, index: dump.appliedIndex, hex: String(dump.state) }];
  });
  const states = (await Promise.all(dumps)).flat();
  for (const { id, index, hex } of states) {
    const other = states.find((each) => each.index === index && each.hex !== hex);
    if (other === undefined) continue;
    const path = format.compareSnapshots(Buffer.from(hex, 'hex'), Buffer.from(other.hex, 'hex'));
    if (path !== null) replicas?.failures.addStateDifference(`${path} differs between nodes ${id} and ${other.id}`);
    return;
  }
}
