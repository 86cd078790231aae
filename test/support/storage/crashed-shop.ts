/** Makes a data folder whose last writes are only in the log. */
import { withCluster } from '../clusters.ts';
import shop from '../machines/shop-machine.ts';

export const SHOP_MODULE = new URL('../machines/shop-machine.ts', import.meta.url);

/** It has three acknowledged sales, with the request ids `sale-1` to `sale-3`. */
export function crashShop(dataDir: string): Promise<void> {
  return withCluster('shop', { stateMachine: SHOP_MODULE, dataDir, nodes: 1 }, async (cluster) => {
    // After a large snapshot, the next automatic one is far away.
    await cluster.client(shop).fill(4_000_000);
    await cluster.node(1).takeSnapshot();
    for (const sale of [1, 2, 3]) await cluster.client(shop, { requestId: `sale-${sale}` }).sell();
    // The store responds to this query after it has recorded the last result.
    await cluster.client(shop).sales();
    await cluster.node(1).kill();
  });
}
