/**
 * What a simulated cluster replicates: a state machine, the operations that clients send to it, and the conditions that
 * must hold. Types only.
 */
import type { Random } from '../../base/random/random.ts';
import type { Image } from '../../metadata/image.ts';
import type { HostedController } from '../../consensus/state-machine/hosted-controller.ts';
import type { HostedStateMachine } from '../../consensus/state-machine/state-machine.ts';
import type { Lineage } from '../checks/lineage.ts';
import type { Plan } from '../plan.ts';

export interface Workload {
  /** Creates an empty state machine for one incarnation of a node. */
  createMachine(plan: Plan): WorkloadMachine;
  /** Draws the next operation of a client. */
  operation(random: Random): Uint8Array;
  /** Present if the stores compare their results, as those of a user's state machine do in a real cluster. */
  readonly compared?: { readonly hashes: SharedArrayBuffer; readonly lineage: Lineage };
}

export interface WorkloadMachine {
  readonly hosted: HostedStateMachine;
  /** Called after operations were applied. Throws a `Violation`. */
  check(): void;
  /** Called after a snapshot was restored, before any check of later operations. */
  restored(): void;
  /** Compares query results with those of the machines that were at this log index earlier. Throws a `Violation`. */
  compareQueries?(index: number): void;
  /** Its replicas may have different results and states. */
  readonly mayDiffer?: boolean;
  /** Equal states may have different snapshot bytes. */
  readonly hasUnstableSnapshots?: boolean;
  /** Absent if the state machine has no controller. */
  readonly controlled?: ControlledMetadata;
}

export interface ControlledMetadata {
  readonly controller: HostedController;
  image(): Image;
}
