/**
 * The faults of a run with real threads: how each is caused and undone, and whether it had an effect. Without files, a
 * killed node returns as a new member. Killing a second one before the first votes again could lose the majority for
 * good, so without files nodes are killed only in a healthy cluster.
 */
import type { Cluster, LinkFaults, LinkHandle, LinkStatus } from '../../src/index.ts';
import { must } from '../../src/base/errors/assert.ts';
import { drawChance, drawInteger, type Random } from '../../src/base/random/random.ts';

export interface Scenario {
  readonly cluster: Cluster;
  readonly random: Random;
  /** Nodes keep their log. */
  readonly durable: boolean;
  readonly electionTimeoutMs: number;
  /** Nodes that a fault affects at present. */
  readonly busy: Set<number>;
  /** The last known leader. */
  leader: number | null;
}

export interface ActiveFault {
  /** The affected nodes or links, for the log. */
  readonly target: string;
  /** Whether the fault had an effect. Called before `end`. */
  fired(): Promise<boolean>;
  end(): Promise<void>;
}

const always = (): Promise<boolean> => Promise.resolve(true);
const nothing = (): Promise<void> => Promise.resolve();
const CHANGE_TIMEOUT_MS = 3_000;
/** How often the victim is the leader, instead of any node. */
const LEADER_RATE = 0.5;

const FAULTS = {
  kill: (scenario: Scenario) => stopNodes(scenario, [victimOf(scenario)], 'kill'),
  restart: (scenario: Scenario) => stopNodes(scenario, [victimOf(scenario)], 'stop'),
  killMajority: (scenario: Scenario) => {
    const victims = shuffled(scenario).slice(0, Math.floor(scenario.cluster.nodeIds.length / 2) + 1);
    return stopNodes(scenario, victims, 'kill');
  },
  killAll: (scenario: Scenario) => stopNodes(scenario, [...scenario.cluster.nodeIds], 'kill'),
  wipe: (scenario: Scenario) => stopNodes(scenario, [victimOf(scenario)], 'wipe'),
  pause,
  cut: (scenario: Scenario) => cutOff(scenario, () => ({})),
  oneWayCut(scenario: Scenario) {
    const outwards = drawChance(scenario.random, 0.5);
    return cutOff(scenario, (victim, other) => ({ from: outwards ? victim : other }));
  },
  partition,
  delay: (scenario: Scenario) =>
    disturb(scenario, { delayMs: [0, drawInteger(scenario.random, 1, scenario.electionTimeoutMs)] }),
  drop: (scenario: Scenario) => disturb(scenario, { dropRate: drawInteger(scenario.random, 5, 50) / 100 }),
  duplicate: (scenario: Scenario) => disturb(scenario, { duplicateRate: 0.3, delayMs: [0, 5] }),
  reorder: (scenario: Scenario) => disturb(scenario, { reorderRate: 0.3, delayMs: [0, 5] }),
  breakConnection: (scenario: Scenario) =>
    disturb(scenario, { closeAfterMessages: drawInteger(scenario.random, 1, 20) }),
  transfer,
  addNode,
  removeNode,
} satisfies Record<string, (scenario: Scenario) => Promise<ActiveFault>>;

export type FaultKind = keyof typeof FAULTS;

/** Faults after which the node must rejoin as a new member. */
const LOSES_LOG: ReadonlySet<FaultKind> = new Set(['wipe']);
const ONLY_DURABLE: ReadonlySet<FaultKind> = new Set(['killMajority', 'killAll', 'wipe']);
const LOSES_LOG_IN_MEMORY: ReadonlySet<FaultKind> = new Set(['kill', 'restart']);
/** Faults that are drawn twice as often, since they leave writes in the log whose answers are lost. */
const FREQUENT: readonly FaultKind[] = ['kill', 'oneWayCut'];

/** The kinds of faults to draw from. */
export function faultKinds(durable: boolean): FaultKind[] {
  const kinds = [...(Object.keys(FAULTS) as FaultKind[]), ...FREQUENT];
  return kinds.filter((kind) => durable || !ONLY_DURABLE.has(kind));
}

/** Whether the cluster must be healthy before and after the fault. */
export function losesLog(kind: FaultKind, durable: boolean): boolean {
  return LOSES_LOG.has(kind) || (!durable && LOSES_LOG_IN_MEMORY.has(kind));
}

/** Starts the fault. Rejects where the cluster refuses it or fails to perform it in time. */
export async function begin(kind: FaultKind, scenario: Scenario): Promise<ActiveFault> {
  const leader = await scenario.cluster.waitForLeader({ timeoutMs: 1 }).catch(() => null);
  scenario.leader = leader !== null && scenario.cluster.nodeIds.includes(leader.id) ? leader.id : null;
  return FAULTS[kind](scenario);
}

function shuffled({ cluster, random, busy }: Scenario): number[] {
  const ids = cluster.nodeIds.filter((id) => !busy.has(id));
  for (let last = ids.length - 1; last > 0; last -= 1) {
    const other = drawInteger(random, 0, last + 1);
    [ids[last], ids[other]] = [must(ids[other], 'a place'), must(ids[last], 'a place')];
  }
  return ids;
}

/** Often chooses the leader, since most failures begin with it. */
function victimOf(scenario: Scenario): number {
  const [any] = shuffled(scenario);
  const { leader, busy, random } = scenario;
  const takesLeader = drawChance(random, LEADER_RATE);
  if (takesLeader && leader !== null && !busy.has(leader)) return leader;
  return must(any, 'a node to which nothing is being done');
}

function stopNodes(
  scenario: Scenario,
  victims: readonly number[],
  way: 'kill' | 'stop' | 'wipe',
): Promise<ActiveFault> {
  const nodes = victims.map((id) => scenario.cluster.node(id));
  return occupy(scenario, victims, async () => {
    await Promise.all(nodes.map((node) => (way === 'stop' ? node.stop() : node.kill())));
    return {
      target: nodeNames(victims),
      async fired() {
        const states = await Promise.all(nodes.map((node) => node.status()));
        return states.every(({ role }) => role === 'stopped');
      },
      async end() {
        await Promise.all(nodes.map((node) => node.restart({ timeoutMs: CHANGE_TIMEOUT_MS, wipe: way === 'wipe' })));
      },
    };
  });
}

function pause(scenario: Scenario): Promise<ActiveFault> {
  const id = victimOf(scenario);
  const node = scenario.cluster.node(id);
  return occupy(scenario, [id], async () => {
    await node.pause();
    return {
      target: nodeNames([id]),
      fired: async () => (await node.status()).paused,
      end: () => node.resume(),
    };
  });
}

function cutOff(
  scenario: Scenario,
  direction: (victim: number, other: number) => { from?: number },
): Promise<ActiveFault> {
  const victim = victimOf(scenario);
  return occupy(scenario, [victim], async () => {
    const others = scenario.cluster.nodeIds.filter((id) => id !== victim);
    // Cutting only one of its links is a fault of its own kind, since the other nodes still hear both sides.
    const alone = drawChance(scenario.random, 0.3) ? shuffled(scenario).find((id) => id !== victim) : undefined;
    const ends = alone === undefined ? others : [alone];
    const links = ends.map((other) => scenario.cluster.link(victim, other));
    await Promise.all(ends.map((other, place) => must(links[place], 'a link').cut(direction(victim, other))));
    return cutLinks(`${nodeNames([victim])} from ${ends.join(', ')}`, links);
  });
}

async function partition(scenario: Scenario): Promise<ActiveFault> {
  const ids = shuffled(scenario);
  const size = drawInteger(scenario.random, 1, ids.length);
  const groups = [ids.slice(0, size), ids.slice(size)];
  await scenario.cluster.partition(groups);
  const [one = [], other = []] = groups;
  const links = one.flatMap((a) => other.map((b) => scenario.cluster.link(a, b)));
  return cutLinks(groups.map((group) => group.join(', ')).join(' | '), links);
}

function cutLinks(target: string, links: readonly LinkHandle[]): ActiveFault {
  return {
    target,
    async fired() {
      const states = await statusOf(links);
      return states.length > 0 && states.every(({ state }) => state === 'cut');
    },
    end: () => healLinks(links),
  };
}

/** Disturbs all links of one node, in both directions. The fault has fired once messages were affected. */
async function disturb(scenario: Scenario, faults: LinkFaults): Promise<ActiveFault> {
  const victim = victimOf(scenario);
  const others = scenario.cluster.nodeIds.filter((id) => id !== victim);
  const links = others.map((other) => scenario.cluster.link(victim, other));
  const before = await statusOf(links);
  await Promise.all(links.map((link) => link.setFaults(faults)));
  const shows = faults.dropRate !== undefined ? 'dropped' : 'closeAfterMessages' in faults ? 'reconnects' : 'delivered';
  const count = (states: readonly LinkStatus[]): number => states.reduce((sum, state) => sum + state[shows], 0);
  return {
    target: `links of ${nodeNames([victim])} ${JSON.stringify(faults)}`,
    fired: async () => count(await statusOf(links)) > count(before),
    end: () => healLinks(links),
  };
}

async function transfer(scenario: Scenario): Promise<ActiveFault> {
  const { cluster, leader } = scenario;
  const to = must(
    shuffled(scenario).find((id) => id !== leader),
    'a node that does not lead',
  );
  await cluster.transferLeadership(to, { timeoutMs: CHANGE_TIMEOUT_MS });
  return { target: `to node ${to}`, fired: always, end: nothing };
}

async function addNode(scenario: Scenario): Promise<ActiveFault> {
  const { id } = await scenario.cluster.addNode({ timeoutMs: CHANGE_TIMEOUT_MS });
  return { target: nodeNames([id]), fired: always, end: () => remove(scenario.cluster, victimOf(scenario)) };
}

async function removeNode(scenario: Scenario): Promise<ActiveFault> {
  const victim = victimOf(scenario);
  await remove(scenario.cluster, victim);
  return { target: nodeNames([victim]), fired: always, end: () => replace(scenario.cluster) };
}

function remove(cluster: Cluster, id: number): Promise<void> {
  return cluster.removeNode(id, { timeoutMs: CHANGE_TIMEOUT_MS });
}

async function replace(cluster: Cluster): Promise<void> {
  await cluster.addNode({ timeoutMs: CHANGE_TIMEOUT_MS });
}

/** Keeps other faults away from the victims until the end. */
async function occupy(
  { busy }: Scenario,
  victims: readonly number[],
  start: () => Promise<ActiveFault>,
): Promise<ActiveFault> {
  for (const id of victims) busy.add(id);
  const release = (): void => {
    for (const id of victims) busy.delete(id);
  };
  try {
    const fault = await start();
    return { ...fault, end: () => fault.end().finally(release) };
  } catch (error) {
    release();
    throw error;
  }
}

function statusOf(links: readonly LinkHandle[]): Promise<LinkStatus[]> {
  return Promise.all(links.map((link) => link.status()));
}

async function healLinks(links: readonly LinkHandle[]): Promise<void> {
  await Promise.all(links.map((link) => link.heal()));
}

function nodeNames(ids: readonly number[]): string {
  return `node ${ids.join(', ')}`;
}
