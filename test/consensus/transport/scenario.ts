/**
 * A link in virtual time between two stand-ins for nodes, which answer the handshake, keep what they receive and return
 * credit.
 */
import { must } from '../../../src/base/errors/assert.ts';
import type { RaftMessage } from '../../../src/consensus/raft/messages.ts';
import { createLink, nextWakeUp, takePosts, type Link } from '../../../src/consensus/transport/link-state.ts';
import { attach, detached, receive, wake } from '../../../src/consensus/transport/link.ts';
import type { Hello, LinkToNode } from '../../../src/consensus/transport/messages.ts';

export interface StandIn {
  /** The node's answer to a handshake; null for no answer. */
  hello: Hello | null;
  /** A paused node takes nothing from its port, and so returns no credit. */
  paused: boolean;
  /** Rounds of the heartbeats received, in order. */
  received: number[];
  /** Sizes of the frames received. */
  frames: number[];
  /** All messages received except frames, in order. */
  events: LinkToNode[];
}

export interface Scenario {
  readonly link: Link;
  readonly nodes: ReadonlyMap<number, StandIn>;
  now: number;
}

export function helloOf(id: number, instanceId: number): Hello {
  const member = { id, incarnation: `storage-${id}` };
  return { clusterId: 'blue', protocolVersion: 1, member, instanceId };
}

/** Nodes 1 and 2, in the lives 10 and 20, not attached yet. */
export function createScenario(seed = 1): Scenario {
  const standIn = (id: number): [number, StandIn] => [
    id,
    { hello: helloOf(id, id * 10), paused: false, received: [], frames: [], events: [] },
  ];
  return { link: createLink({ ends: [1, 2], seed }), nodes: new Map([standIn(1), standIn(2)]), now: 0 };
}

export function connectedScenario(seed = 1): Scenario {
  const scenario = createScenario(seed);
  attachInstance(scenario, 1, 10);
  attachInstance(scenario, 2, 20);
  return scenario;
}

export function nodeOf(scenario: Scenario, id: number): StandIn {
  return must(scenario.nodes.get(id), `node ${id}`);
}

export function attachInstance(scenario: Scenario, id: number, instanceId: number): void {
  attach(scenario.link, helloOf(id, instanceId), scenario.now);
  settle(scenario);
}

/** Starts a new life, which also announces itself. */
export function restart(scenario: Scenario, id: number, instanceId: number): void {
  nodeOf(scenario, id).hello = helloOf(id, instanceId);
  attachInstance(scenario, id, instanceId);
}

export function end(scenario: Scenario, id: number, instanceId: number): void {
  detached(scenario.link, { end: id, instanceId });
  settle(scenario);
}

export function heartbeat(from: number, round: number): RaftMessage {
  const members = { from: { id: from, incarnation: '' }, to: { id: 3 - from, incarnation: '' } };
  return { kind: 'heartbeat', ...members, term: 1, commitIndex: 0, round };
}

/** Sends a frame of heartbeats with these rounds, from one life to another. By default they are the first lives. */
export function send(
  scenario: Scenario,
  from: number,
  rounds: readonly number[],
  instances = { from: from * 10, to: 30 - from * 10 },
): void {
  const messages = rounds.map((round) => heartbeat(from, round));
  receive(
    scenario.link,
    { end: from, instanceId: instances.from },
    { kind: 'frame', toInstanceId: instances.to, messages },
    scenario.now,
  );
  settle(scenario);
}

export function giveCredit(scenario: Scenario, id: number, frames: number): void {
  receive(scenario.link, { end: id, instanceId: id * 10 }, { kind: 'credit', frames }, scenario.now);
  settle(scenario);
}

/** Lets time pass; every wake-up happens at its own time. */
export function advance(scenario: Scenario, durationMs: number): void {
  const until = scenario.now + durationMs;
  for (let next = nextWakeUp(scenario.link); next !== null && next <= until; next = nextWakeUp(scenario.link)) {
    scenario.now = Math.max(scenario.now, next);
    wake(scenario.link, scenario.now);
    settle(scenario);
  }
  scenario.now = until;
}

/** Rounds from..to, inclusive. */
export function rounds(from: number, to: number): number[] {
  return Array.from({ length: to - from + 1 }, (_, position) => from + position);
}

/** The stand-ins take everything posted to them and answer. */
export function settle(scenario: Scenario): void {
  for (let posts = takePosts(scenario.link); posts.length > 0; posts = takePosts(scenario.link)) {
    for (const post of posts) take(scenario, post.end, post.message);
  }
}

function take(scenario: Scenario, id: number, message: LinkToNode): void {
  const node = nodeOf(scenario, id);
  const sender = { end: id, instanceId: node.hello?.instanceId ?? id * 10 };
  if (message.kind !== 'frame') {
    node.events.push(message);
    if (message.kind === 'dial' && node.hello !== null) {
      receive(scenario.link, sender, { kind: 'hello', attempt: message.attempt, hello: node.hello }, scenario.now);
    }
    return;
  }
  for (const carried of message.messages) node.received.push(carried.kind === 'heartbeat' ? carried.round : -1);
  node.frames.push(message.messages.length);
  if (!node.paused) receive(scenario.link, sender, { kind: 'credit', frames: 1 }, scenario.now);
}
