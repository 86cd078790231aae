/** One client request and the function that answers it. */
import type { RequestHeader } from '../../kafka/protocol/frames.js';
import type { Broker } from '../broker.js';

export interface Exchange<Asked, Answer> {
  readonly broker: Broker;
  readonly header: RequestHeader;
  readonly asked: Asked;
  /** Must be called exactly once. Null: the client wants no response. */
  readonly answer: (answer: Answer | null) => void;
}
