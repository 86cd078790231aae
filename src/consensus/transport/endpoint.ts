/**
 * A raft-node's end of one link. It answers the link's handshakes, remembers which peer is at the other end, and limits
 * what it posts to the credit that the link has returned. Messages without credit are dropped, since Raft sends them
 * again. `link.ts` is the link itself.
 */
import type { Member, RaftMessage } from '../raft/messages.ts';
import { LinkLimits } from './limits.ts';
import type { Hello, LinkToNode, NodeToLink } from './messages.ts';

interface Port {
  postMessage(value: NodeToLink): void;
}

/** What the link's messages mean to the node. */
export interface EndpointEvents {
  peerUp(peer: Member): void;
  peerLost(peer: Member): void;
  /** The threads of the peer have ended. */
  peerDown(peer: Member): void;
  message(message: RaftMessage): void;
}

export interface Endpoint {
  receive(message: LinkToNode): void;
  send(messages: readonly RaftMessage[]): void;
}

export function createEndpoint(hello: Hello, port: Port, events: EndpointEvents): Endpoint {
  let peer: Hello | null = null;
  let untakenFrames = 0;
  let uncreditedFrames = 0;

  const lose = (): void => {
    if (peer === null) return;
    const { member } = peer;
    peer = null;
    events.peerLost(member);
  };
  const takeFrame = (frame: Extract<LinkToNode, { kind: 'frame' }>): void => {
    uncreditedFrames += 1;
    if (uncreditedFrames >= LinkLimits.creditBatchFrames) {
      port.postMessage({ kind: 'credit', frames: uncreditedFrames });
      uncreditedFrames = 0;
    }
    for (const message of frame.messages) events.message(message);
  };

  return {
    receive(message) {
      switch (message.kind) {
        case 'dial':
          port.postMessage({ kind: 'hello', attempt: message.attempt, hello });
          return;
        case 'connected':
          peer = message.peer;
          events.peerUp(message.peer.member);
          return;
        case 'disconnected':
          lose();
          return;
        case 'peerDown':
          lose();
          events.peerDown(message.member);
          return;
        case 'frame':
          takeFrame(message);
          return;
        case 'credit':
          untakenFrames -= message.frames;
          return;
      }
    },
    send(messages) {
      if (peer === null || untakenFrames >= LinkLimits.maxUntakenFrames) return;
      const { instanceId, member } = peer;
      // Messages to an earlier incarnation of the peer can no longer be delivered.
      const addressed = messages.filter((message) => message.to.incarnation === member.incarnation);
      if (addressed.length === 0) return;
      untakenFrames += 1;
      port.postMessage({ kind: 'frame', toInstanceId: instanceId, messages: addressed });
    },
  };
}
