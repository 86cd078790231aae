/**
 * How a link connects. It asks both ends for a hello, and is connected once both have sent the expected one. Otherwise
 * it tries again after a growing pause. This file knows nothing of frames.
 */
import { drawFraction, type Random } from '../../base/random/random.ts';
import { LinkLimits } from './limits.ts';
import { isCut, otherEnd, post, type End, type Link } from './link-state.ts';
import type { Hello } from './messages.ts';

/** Starts an attempt. If an end is missing or cut off, the link stays idle until that changes. */
export function dial(link: Link, now: number): void {
  link.connection = { phase: 'idle' };
  if (isCut(link) || link.ends.some((end) => end.attached === null)) return;
  link.attempt += 1;
  link.connection = { phase: 'dialling', deadline: now + LinkLimits.handshakeTimeoutMs };
  for (const end of link.ends) {
    end.saidHello = false;
    post(link, end, { kind: 'dial', attempt: link.attempt });
  }
}

/** Handles a hello in the current attempt. */
export function receiveHello(link: Link, end: End, hello: Hello, now: number): void {
  const { attached, outgoing } = end;
  if (attached === null) return;
  const { refusals } = outgoing;
  if (refusals !== null && refusals.remaining > 0) {
    refusals.remaining -= 1;
    failAttempt(link, `handshake of node ${end.id} refused by an injected fault`, now);
    return;
  }
  const refusal = reasonToRefuse(hello, attached);
  if (refusal !== null) {
    failAttempt(link, refusal, now);
    return;
  }
  end.saidHello = true;
  if (otherEnd(link, end).saidHello) connect(link);
}

export function failAttempt(link: Link, reason: string, now: number): void {
  link.lastError = reason;
  link.failures += 1;
  link.connection = { phase: 'backingOff', until: now + backOffMs(link.failures, link.random) };
}

/**
 * Breaks the connection while both ends are alive. Both are notified, and queued messages wait for the next connection.
 */
export function breakConnection(link: Link, reason: string, now: number): void {
  for (const end of link.ends) post(link, end, { kind: 'disconnected', peer: otherEnd(link, end).id, reason });
  failAttempt(link, reason, now);
}

/**
 * Reports the death of an end to the other one, once, and only if that one was connected to it. The report travels
 * through the faults of the dead end's direction.
 */
export function reportDeaths(link: Link): void {
  for (const end of link.ends) {
    const { knownPeer } = end;
    const peer = otherEnd(link, end);
    if (knownPeer === null || knownPeer.instanceId === peer.attached?.instanceId || peer.outgoing.cut) continue;
    end.knownPeer = null;
    post(link, end, { kind: 'peerDown', member: knownPeer.member, instanceId: knownPeer.instanceId });
  }
}

function connect(link: Link): void {
  link.connection = { phase: 'connected' };
  link.connections += 1;
  link.failures = 0;
  for (const end of link.ends) {
    const peer = otherEnd(link, end).attached;
    if (peer === null) continue;
    end.knownPeer = peer;
    post(link, end, { kind: 'connected', peer });
  }
}

/**
 * Returns why this hello is refused, as a sentence, or null if it is the expected one. A link refuses another cluster,
 * another version of the protocol, another node, a lost storage, and a run that has ended.
 */
function reasonToRefuse(hello: Hello, expected: Hello): string | null {
  const node = expected.member.id;
  if (hello.clusterId !== expected.clusterId) {
    return `node ${node} says it belongs to cluster ${hello.clusterId}, but this is cluster ${expected.clusterId}`;
  }
  if (hello.protocolVersion !== expected.protocolVersion) {
    return `node ${node} speaks protocol version ${hello.protocolVersion}, expected ${expected.protocolVersion}`;
  }
  if (hello.member.id !== node) return `node ${hello.member.id} responded where node ${node} was expected`;
  const { incarnation } = expected.member;
  if (hello.member.incarnation !== incarnation) {
    return `node ${node} has the storage of incarnation ${hello.member.incarnation}, expected ${incarnation}`;
  }
  if (hello.instanceId !== expected.instanceId)
    return `node ${node} responded from its run ${hello.instanceId}, expected run ${expected.instanceId}`;
  return null;
}

/**
 * Milliseconds to wait after `failures` failed attempts in a row, including the last one. The pause grows
 * exponentially, with jitter, so that links that failed together do not retry together.
 */
export function backOffMs(failures: number, random: Random): number {
  const { initialBackOffMs, maxBackOffMs, backOffFactor, backOffJitter } = LinkLimits;
  const full = Math.min(maxBackOffMs, initialBackOffMs * backOffFactor ** (failures - 1));
  return full * (1 - backOffJitter * drawFraction(random));
}
