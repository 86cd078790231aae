/**
 * The links between all nodes of a cluster, one for each pair, and their attachment to the current incarnation of each
 * node.
 */
import { must } from '../../base/errors/assert.ts';
import type { ActorSystem } from '../../runtime/actor-system.ts';
import { LinkHost } from './link-host.ts';
import type { NodeHost, NodeInstance } from './node-host.ts';
import { MAX_NODES } from '../../consensus/raft/limits.ts';
import { crossesRegions, joinRegion, type Regions } from '../options/regions.ts';
import type { ClusterActors } from './cluster-actors.ts';

export interface LinkTableOptions {
  readonly system: ActorSystem<ClusterActors>;
  readonly nodes: ReadonlyMap<number, NodeHost>;
  readonly seed: number;
  readonly linkMemory: SharedArrayBuffer;
  readonly callTimeoutMs: number;
  /** How long a node may take to accept a link. */
  readonly attachTimeoutMs: number;
  onRestart(ends: readonly [number, number]): void;
}

export class LinkTable {
  readonly #options: LinkTableOptions;
  readonly #links = new Map<string, LinkHost>();
  /** Removed nodes stay listed, so that their replacements can join their regions. */
  #regions: Regions = [];
  #hasRegions = false;
  #regionDelayMs = 0;

  constructor(options: LinkTableOptions) {
    this.#options = options;
  }

  all(): LinkHost[] {
    return [...this.#links.values()];
  }

  of(id: number): LinkHost[] {
    return this.all().filter((link) => link.ends.includes(id));
  }

  between(a: number, b: number): LinkHost {
    return must(this.#links.get(linkKey(a, b)), `link ${a}-${b}`);
  }

  /** Delays the links between regions, also those that are created later. */
  async delayBetween(regions: Regions, delayMs: number): Promise<void> {
    this.#regions = [...this.#options.nodes.keys()].reduce((known, id) => joinRegion(known, id), regions);
    this.#hasRegions = regions.length > 0;
    this.#regionDelayMs = delayMs;
    await Promise.all(this.all().map((link) => this.#delay(link)));
  }

  /** The number of the node's region, from 1. Undefined until the user has put a node into a region. */
  regionOf(id: number): number | undefined {
    return this.#hasRegions ? this.#regions.findIndex((ids) => ids.includes(id)) + 1 : undefined;
  }

  /** Creates the links from a new node to all others. It joins the region of the node `regionOf`. */
  connect(id: number, regionOf?: number): void {
    this.#regions = joinRegion(this.#regions, id, regionOf);
    this.#hasRegions ||= regionOf !== undefined;
    for (const other of this.#options.nodes.values()) {
      const link = this.#create(other.id < id ? [other.id, id] : [id, other.id]);
      this.#links.set(linkKey(id, other.id), link);
      void this.#delay(link);
      if (other.instance !== null) this.#attach(link, other.id, other.instance);
    }
  }

  /** Attaches every link of the node to its new incarnation. */
  attach(id: number, instance: NodeInstance): void {
    for (const link of this.of(id)) this.#attach(link, id, instance);
  }

  async discard(id: number): Promise<void> {
    const links = this.of(id);
    for (const link of links) this.#links.delete(linkKey(link.ends[0], link.ends[1]));
    await Promise.all(links.map((link) => link.stop()));
  }

  #create(ends: readonly [number, number]): LinkHost {
    const { system, nodes, seed, linkMemory, callTimeoutMs } = this.#options;
    const link: LinkHost = new LinkHost({
      ends,
      system,
      seed: (seed + ends[0] * MAX_NODES + ends[1]) >>> 0,
      linkMemory,
      callTimeoutMs,
      onRestart: () => {
        this.#options.onRestart(ends);
        for (const end of ends) {
          const instance = nodes.get(end)?.instance;
          if (instance !== null && instance !== undefined) this.#attach(link, end, instance);
        }
      },
    });
    return link;
  }

  async #delay(link: LinkHost): Promise<void> {
    if (this.#regionDelayMs > 0 && crossesRegions(this.#regions, link.ends))
      await link.setRegionDelay(this.#regionDelayMs);
  }

  #attach(link: LinkHost, id: number, instance: NodeInstance): void {
    const peer = link.ends[0] === id ? link.ends[1] : link.ends[0];
    const port = link.attach(instance.hello);
    instance.raft
      .within(this.#options.attachTimeoutMs)
      .attachLink(peer, port)
      .catch(() => {
        // The node ended first. Its next incarnation is attached again.
        port.close();
      });
  }
}

function linkKey(a: number, b: number): string {
  return a < b ? `${a}-${b}` : `${b}-${a}`;
}
