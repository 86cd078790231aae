/** The interface of the controller's parts. Types only. */
import type { Image } from '../image.ts';
import type { Operation } from '../model.ts';
import type { Moment } from '../../consensus/state-machine/hosted-controller.ts';

export interface ControllerPart {
  /** Whether the last pass goes on as soon as the image shows its effect. */
  readonly isUnfinished?: boolean;
  /** This node has become the leader. The part knows only what the image contains. */
  lead(moment: Moment): void;
  /** Returns operations to propose now. They must do no harm if they arrive twice or late. */
  operations(image: Image, moment: Moment): Operation[];
  /** When the part next has operations to propose, if nothing else happens. Infinity: never. */
  nextDueAt(): number;
}
