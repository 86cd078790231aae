/** The warning for a definition whose log goes back to an earlier index, through a restore or a recovery. */

export function describeRepeatedIndexes(keptIndex: number): string {
  return (
    `The log continues after index ${keptIndex}, so this.index can repeat values that lost writes had. ` +
    'If you use it for ids or fencing tokens, stop the workers that hold such values before you start the service.'
  );
}
