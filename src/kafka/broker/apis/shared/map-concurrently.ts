/** Runs the entries of a request that each need a call of their own, usually to the metadata store. */

/**
 * The limit on concurrent calls. More would fill the store's queues, which other clients and the broker's heartbeats
 * share.
 */
const MAX_OPEN_CALLS = 500;

/** `done` receives the results in the order of the entries once the last has arrived, or at once if there are none. */
export function mapConcurrently<Entry, Result>(
  entries: readonly Entry[],
  call: (entry: Entry, done: (result: Result) => void) => void,
  done: (results: readonly Result[]) => void,
): void {
  const results: Result[] = [];
  let begun = 0;
  let finished = 0;
  let isCalling = false;
  const callMore = (): void => {
    // An immediate result returns to the loop below, so that the stack does not grow.
    if (isCalling) return;
    isCalling = true;
    while (begun < entries.length && begun - finished < MAX_OPEN_CALLS) {
      const index = begun;
      begun += 1;
      call(entries[index] as Entry, (result) => {
        results[index] = result;
        finished += 1;
        callMore();
      });
    }
    isCalling = false;
    if (finished === entries.length) done(results);
  };
  callMore();
}
