/** The messages between a Raft node and a link, and the faults and counts of a link. All survive structured clone. */
import type { Member, RaftMessage } from '../raft/messages.ts';

/** The handshake refuses nodes with another version. */
export const PROTOCOL_VERSION = 1;

/** Identifies the node at one end of a link. Sent in the handshake and checked by the link. */
export interface Hello {
  readonly clusterId: string;
  readonly protocolVersion: number;
  readonly member: Member;
  readonly instanceId: number;
}

export type NodeToLink =
  | { readonly kind: 'hello'; readonly attempt: number; readonly hello: Hello }
  /** All messages of one turn for the other end. `toInstanceId`: the receiving life. */
  | { readonly kind: 'frame'; readonly toInstanceId: number; readonly messages: readonly RaftMessage[] }
  /** The node has taken this many more frames from its port. */
  | { readonly kind: 'credit'; readonly frames: number };

export type LinkToNode =
  /** Asks for a `hello`, once for each attempt to connect. */
  | { readonly kind: 'dial'; readonly attempt: number }
  | { readonly kind: 'connected'; readonly peer: Hello }
  | { readonly kind: 'disconnected'; readonly peer: number; readonly reason: string }
  /**
   * The threads of that life have ended, and none of its messages is in flight any more. Never sent for a cut, a delay,
   * a pause or a crash of the link.
   */
  | { readonly kind: 'peerDown'; readonly member: Member; readonly instanceId: number }
  | { readonly kind: 'frame'; readonly fromInstanceId: number; readonly messages: readonly RaftMessage[] }
  | { readonly kind: 'credit'; readonly frames: number };

export interface LinkFaultSettings {
  readonly delayMs?: number | readonly [number, number];
  readonly dropRate?: number;
  readonly duplicateRate?: number;
  readonly reorderRate?: number;
  readonly refuseHandshakes?: number;
  readonly closeAfterMessages?: number;
}

export interface LinkReport {
  readonly state: 'connected' | 'connecting' | 'cut';
  readonly delivered: number;
  readonly dropped: number;
  readonly reconnects: number;
  readonly lastError?: string;
}

/** Messages from one end of a link to the other, counted since its thread started. */
export interface DirectionReport {
  readonly from: number;
  readonly to: number;
  readonly delivered: number;
  readonly dropped: number;
  /** Messages now waiting in the link. */
  readonly queued: number;
  /** Delivered messages, by kind. */
  readonly kinds: Readonly<MessageCounts>;
  /** The faults that are set now. */
  readonly cut: boolean;
  readonly faults: LinkFaultSettings;
  /** The cluster's `linkDelayMs`, if the ends are in different regions. A fault's `delayMs` replaces it. */
  readonly regionDelayMs?: number;
}

export type MessageCounts = Record<RaftMessage['kind'], number>;
