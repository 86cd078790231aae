/**
 * A link between two nodes that die and return. Messages that a dead life left in its ports arrive late, in any order
 * between ports. A live node must receive messages only from the life that it is connected to, and only those for its
 * own life.
 */
import { must } from '../../../src/base/errors/assert.ts';
import type { Member, RaftMessage } from '../../../src/consensus/raft/messages.ts';
import { createEndpoint, type Endpoint } from '../../../src/consensus/transport/endpoint.ts';
import { createLink, nextWakeUp, takePosts, type Link } from '../../../src/consensus/transport/link-state.ts';
import { attach, cut, detached, heal, receive, setFaults, wake } from '../../../src/consensus/transport/link.ts';
import type { Hello, LinkToNode, NodeToLink } from '../../../src/consensus/transport/messages.ts';
import { createRandom, drawChance, drawFraction, drawInteger, type Random } from '../../../src/base/random/random.ts';
import { demand } from './finding.ts';

const STEPS = 300;
const PEACE_STEPS = 2_000;

/** One run of a node, with the two directions of its port. */
interface Instance {
  readonly hello: Hello;
  readonly endpoint: Endpoint;
  alive: boolean;
  readonly toLink: (NodeToLink | 'closed')[];
  readonly fromLink: LinkToNode[];
  /** The life of the other node that this one is connected to. */
  peer: Hello | null;
}

interface Sent {
  readonly from: Hello;
  readonly to: Hello;
}

export function carry(seed: number): void {
  const run = new LinkRun(createRandom(seed));
  for (let step = 0; step < STEPS; step += 1) run.step();
  run.makePeace();
}

class LinkRun {
  readonly #random: Random;
  readonly #link: Link;
  /** The lives of each end, newest last. Earlier ones are dead. */
  readonly #instances: readonly [Instance[], Instance[]] = [[], []];
  /** The messages sent, by the round of their heartbeat. */
  readonly #sent: Sent[] = [];
  #received = 0;
  #nowMs = 0;

  constructor(random: Random) {
    this.#random = random;
    this.#link = createLink({ ends: [1, 2], seed: drawInteger(random, 0, 1000) });
    this.#begin(0);
    this.#begin(1);
  }

  step(): void {
    const place = drawInteger(this.#random, 0, 2);
    const instance = this.#newest(place);
    const kind = drawInteger(this.#random, 0, 40);
    if (kind < 10) this.#send(place);
    else if (kind < 34) this.#passOne();
    else if (kind < 36) this.#passTime(drawFraction(this.#random) * 30);
    else if (kind < 38) {
      if (instance.alive) end(instance);
      else this.#begin(place);
    } else this.#disturb();
  }

  /** Both ends live and nothing is cut, so messages sent from now on arrive. */
  makePeace(): void {
    heal(this.#link, this.#nowMs);
    this.#post();
    for (const place of [0, 1]) if (!this.#newest(place).alive) this.#begin(place);
    const before = this.#received;
    for (let step = 0; step < PEACE_STEPS && this.#received < before + 2; step += 1) {
      if (step % 100 === 50) for (const place of [0, 1]) this.#send(place);
      if (step % 10 === 0) this.#passTime(100);
      this.#passOne();
    }
    demand(this.#received >= before + 2, 'connected again', () => `in peace: ${this.#link.connection.phase}`);
  }

  #newest(place: number): Instance {
    return must(this.#instances[place]?.at(-1), 'a life');
  }

  /** Starts a new life, sometimes with new storage. Messages that the last one left in its port may still arrive. */
  #begin(place: number): void {
    const instances = must(this.#instances[place], 'an end');
    const before = instances.at(-1)?.hello;
    const wiped = drawChance(this.#random, 0.3);
    const incarnation = before === undefined || wiped ? `storage ${instances.length}` : before.member.incarnation;
    const member = { id: place + 1, incarnation };
    const hello = { clusterId: 'blue', protocolVersion: 1, member, instanceId: (before?.instanceId ?? 0) + 1 };
    const toLink: Instance['toLink'] = [];
    const endpoint = createEndpoint(hello, { postMessage: (message) => toLink.push(message) }, this.#events(place));
    instances.push({ hello, endpoint, alive: true, toLink, fromLink: [], peer: null });
    attach(this.#link, hello, this.#nowMs);
    this.#post();
  }

  #events(place: number) {
    const ignore = (_: Member): void => undefined;
    const message = (received: RaftMessage): void => {
      this.#check(this.#newest(place), received);
    };
    return { peerUp: ignore, peerLost: ignore, peerDown: ignore, message };
  }

  #check(instance: Instance, message: RaftMessage): void {
    this.#received += 1;
    const { from, to } = must(this.#sent[message.kind === 'heartbeat' ? message.round : -1], 'a message sent');
    const describe = (): string =>
      `life ${instance.hello.instanceId} of node ${instance.hello.member.id} hears life ${from.instanceId} speak to life ${to.instanceId}`;
    demand(to.instanceId === instance.hello.instanceId, 'meant for this life', describe);
    demand(message.to.incarnation === instance.hello.member.incarnation, 'meant for this storage', describe);
    demand(from.instanceId === instance.peer?.instanceId, 'from the life connected', describe);
  }

  /**
   * Sends to the storage that the node knows, or to an earlier one, since Raft may not have learned of the change yet.
   */
  #send(place: number): void {
    const instance = this.#newest(place);
    if (!instance.alive || instance.peer === null) return;
    const known = must(this.#instances[1 - place], 'the other end').map(({ hello }) => hello.member);
    const to = drawChance(this.#random, 0.2)
      ? must(known[drawInteger(this.#random, 0, known.length)], 'a member')
      : instance.peer.member;
    const round = this.#sent.length;
    this.#sent.push({ from: instance.hello, to: instance.peer });
    instance.endpoint.send([{ kind: 'heartbeat', to, from: instance.hello.member, term: 1, commitIndex: 0, round }]);
  }

  /** Delivers the first message of one direction of a port, drawn among those with messages. */
  #passOne(): void {
    const instances = this.#instances.flat();
    const inward = instances.filter(({ toLink }) => toLink.length > 0);
    const outward = instances.filter(({ fromLink, alive }) => alive && fromLink.length > 0);
    const drawn = drawInteger(this.#random, 0, Math.max(1, inward.length + outward.length));
    const sender = inward[drawn];
    const receiver = outward[drawn - inward.length];
    if (sender !== undefined) this.#passInward(sender);
    else if (receiver !== undefined) passOutward(receiver);
  }

  #passInward({ hello, toLink }: Instance): void {
    const sender = { end: hello.member.id, instanceId: hello.instanceId };
    const message = must(toLink.shift(), 'a message');
    if (message === 'closed') detached(this.#link, sender);
    else receive(this.#link, sender, message, this.#nowMs);
    this.#post();
  }

  #passTime(durationMs: number): void {
    this.#nowMs += durationMs;
    const next = nextWakeUp(this.#link);
    if (next !== null && next <= this.#nowMs) wake(this.#link, this.#nowMs);
    this.#post();
  }

  #disturb(): void {
    const from = [1, 2, null][drawInteger(this.#random, 0, 3)] ?? null;
    const kind = drawInteger(this.#random, 0, 5);
    if (kind === 0) cut(this.#link, from);
    else if (kind <= 2) heal(this.#link, this.#nowMs);
    else if (kind === 3)
      setFaults(this.#link, { closeAfterMessages: drawInteger(this.#random, 0, 4) }, from, this.#nowMs);
    else setFaults(this.#link, { delayMs: [0, 20], duplicateRate: 0.3, reorderRate: 0.3 }, from, this.#nowMs);
    this.#post();
  }

  /** Posts to the port of an end's newest life, which is the attached one. */
  #post(): void {
    for (const { end: id, message } of takePosts(this.#link)) this.#newest(id - 1).fromLink.push(message);
  }
}

function end(instance: Instance): void {
  instance.alive = false;
  instance.toLink.push('closed');
}

function passOutward(instance: Instance): void {
  const message = must(instance.fromLink.shift(), 'a message');
  if (message.kind === 'connected') instance.peer = message.peer;
  if (message.kind === 'peerDown' && message.instanceId === instance.peer?.instanceId) instance.peer = null;
  instance.endpoint.receive(message);
}
