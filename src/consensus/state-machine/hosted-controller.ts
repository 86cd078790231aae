/**
 * Decides, on the leading node, how the state changes as time passes. It receives requests that are not log entries,
 * and proposes commands that are. Types only. It is not part of the state: each leader starts a new one, and its
 * proposals must do no harm if they arrive twice or late.
 */

/** The time of a call to the controller. */
export interface Moment {
  /** In ms, on a clock that never goes back and is used only here. */
  readonly now: number;
  /** In Unix ms, only for the timestamps of commands. */
  readonly unixMs: number;
  /** The index of the last log entry in the state. */
  readonly appliedIndex: number;
}

export interface HostedController {
  /** Called when this node leads in a new term. The controller knows only what the state contains. */
  lead(moment: Moment): void;
  /** Called when the node no longer leads. */
  resign(): void;
  /** Called when requests arrive. They are answered once the state contains everything committed before. */
  onRequests(requests: readonly unknown[], moment: Moment): void;
  /**
   * Returns the result, or a `NotYet`, after which the request is repeated. Undefined if the request is not for the
   * controller.
   */
  answer(request: unknown, moment: Moment): unknown;
  /** Returns the commands to propose now. The caller must propose them. */
  takeProposals(moment: Moment): Uint8Array[];
  /** When to ask for proposals again if nothing happens before, on the clock of `now`. Infinity: never. */
  nextWakeUp(moment: Moment): number;
}
