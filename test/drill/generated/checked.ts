/** The oracle's result for one generated run. Types only. */

export interface Checked {
  /** Such as `seed 7, outage:biller:bills`. */
  readonly name: string;
  /** What the run counts for in the summary. */
  readonly kind: string;
  /** How many statements were checked. */
  readonly checked: number;
  readonly errors: readonly string[];
  readonly lines: readonly string[];
}
