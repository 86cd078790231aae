/** The state of one link: its ends, its connection, and the messages waiting to be posted. */
import { assert, must, unreachable } from '../../base/errors/assert.ts';
import { createRandom, type Random } from '../../base/random/random.ts';
import { createDirection, hasCredit, nextDueAt, type Direction } from './direction.ts';
import type { DirectionReport, Hello, LinkReport, LinkToNode } from './messages.ts';

export interface LinkConfig {
  /** The two node ids. */
  readonly ends: readonly [number, number];
  /** Seeds the random choices of jitter and faults. */
  readonly seed: number;
}

/** A message for the port of the node at one end. */
export interface LinkPost {
  readonly end: number;
  readonly message: LinkToNode;
  /** The link does not keep the message, so its bytes can be moved instead of copied. */
  readonly movable: boolean;
}

export type Connection =
  /** An end is missing, or a cut blocks handshakes. */
  | { readonly phase: 'idle' }
  | { readonly phase: 'dialling'; readonly deadline: number }
  | { readonly phase: 'backingOff'; readonly until: number }
  | { readonly phase: 'connected' };

export interface End {
  readonly id: number;
  /** The hello expected from the attached node. Null while none is attached. */
  attached: Hello | null;
  /** Whether this end has sent the expected hello in the current attempt. */
  saidHello: boolean;
  /** The peer that was last reported as connected. Null once it was reported as dead. */
  knownPeer: Hello | null;
  /** Frames taken from this end, for which it has not received credit yet. */
  framesTaken: number;
  /** The direction from this end to the other. */
  readonly outgoing: Direction;
}

export interface Link {
  readonly ends: readonly [End, End];
  readonly random: Random;
  connection: Connection;
  attempt: number;
  /** Failed attempts since the last success. */
  failures: number;
  connections: number;
  lastError: string | null;
  posts: LinkPost[];
}

export function createLink({ ends: [a, b], seed }: LinkConfig, recorder: Direction['recorder'] = null): Link {
  assert(a !== b, `a link has two ends, not ${a} twice`);
  return {
    ends: [createEnd(a, createDirection(recorder)), createEnd(b, createDirection(recorder))],
    random: createRandom(seed),
    connection: { phase: 'idle' },
    attempt: 0,
    failures: 0,
    connections: 0,
    lastError: null,
    posts: [],
  };
}

function createEnd(id: number, outgoing: Direction): End {
  return { id, attached: null, saidHello: false, knownPeer: null, framesTaken: 0, outgoing };
}

/** Removes and returns what the last inputs want posted, in order. */
export function takePosts(link: Link): LinkPost[] {
  const { posts } = link;
  link.posts = [];
  return posts;
}

/** When `wake` must be called next. Null while nothing waits for time to pass. */
export function nextWakeUp(link: Link): number | null {
  const { connection } = link;
  switch (connection.phase) {
    case 'idle':
      return null;
    case 'dialling':
      return connection.deadline;
    case 'backingOff':
      return connection.until;
    case 'connected': {
      const dueTimes = link.ends
        .filter((end) => hasCredit(end.outgoing))
        .map((end) => nextDueAt(end.outgoing) ?? Infinity);
      const next = Math.min(...dueTimes);
      return next === Infinity ? null : next;
    }
    default:
      return unreachable(connection);
  }
}

export function report(link: Link): LinkReport {
  const [first, second] = link.ends;
  return {
    state: isCut(link) ? 'cut' : link.connection.phase === 'connected' ? 'connected' : 'connecting',
    delivered: first.outgoing.delivered + second.outgoing.delivered,
    dropped: first.outgoing.dropped + second.outgoing.dropped,
    reconnects: Math.max(0, link.connections - 1),
    ...(link.lastError === null ? {} : { lastError: link.lastError }),
  };
}

export function directionsOf(link: Link): DirectionReport[] {
  return link.ends.map((end) => {
    const { delivered, dropped, queue, kinds, cut, regionDelayMs } = end.outgoing;
    const faults = faultsInForce(end.outgoing);
    const counts = { delivered, dropped, queued: queue.length, kinds };
    const distance = regionDelayMs > 0 && { regionDelayMs };
    return { from: end.id, to: otherEnd(link, end).id, ...counts, cut, faults, ...distance };
  });
}

/** Leaves out the faults that happen a number of times, once they are used up. */
function faultsInForce({ faults, breakAfter, refusals }: End['outgoing']): DirectionReport['faults'] {
  const { closeAfterMessages, refuseHandshakes, ...lasting } = faults;
  return {
    ...lasting,
    ...(closeAfterMessages !== undefined && breakAfter !== null && { closeAfterMessages }),
    ...(refuseHandshakes !== undefined && refusals?.remaining !== 0 && { refuseHandshakes }),
  };
}

export function endOf(link: Link, id: number): End {
  return must(
    link.ends.find((end) => end.id === id),
    `node ${id} is at neither end of this link`,
  );
}

export function otherEnd(link: Link, end: End): End {
  const [first, second] = link.ends;
  return end === first ? second : first;
}

/** The end at which the given direction starts, or both ends. */
export function endsFrom(link: Link, from: number | null): readonly End[] {
  return from === null ? link.ends : [endOf(link, from)];
}

export function isCut(link: Link): boolean {
  return link.ends.some((end) => end.outgoing.cut);
}

export function post(link: Link, end: End, message: LinkToNode, movable = false): void {
  link.posts.push({ end: end.id, message, movable });
}
