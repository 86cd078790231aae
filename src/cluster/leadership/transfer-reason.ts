/** Why the host has moved the leadership, for the events of leaders and their text. */

/** What was wrong with the former leader. */
export type TransferReason = 'notPreferred' | 'blocked' | 'lagging' | 'diverged';

const CAUSES: ReadonlyMap<unknown, string> = new Map<TransferReason, string>([
  ['notPreferred', 'is not a preferred leader'],
  ['blocked', 'is blocked'],
  ['lagging', 'lags behind'],
  ['diverged', 'has diverged'],
]);

/** The clause that ends the line of a leader's event. Empty if the event has no reason. */
export function describeTransfer({ from, reason }: Readonly<Record<string, unknown>>): string {
  const cause = CAUSES.get(reason);
  return cause === undefined ? '' : `, because node ${String(from)} ${cause}`;
}
