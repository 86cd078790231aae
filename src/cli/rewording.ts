/** Replaces the library's methods and options in an error message with the commands and flags that do the same. */

const UPGRADE = 'conclave upgrade --state-machine FILE';

const REWORDINGS: readonly (readonly [RegExp, string])[] = [
  [/Call upgrade\(\), or /, `Run ${UPGRADE}, or `],
  [/(?<=of the draft, or )call upgrade\(\)/, `run ${UPGRADE}`],
  [/(?<=on etcd )a call of upgrade\(\)/, UPGRADE],
  [/(?<=Bring it back with .*)(restart|resume)\(\)/g, 'conclave node $1 ID'],
  [/(?<=Bring it back with .*)heal\(\)/, 'conclave link heal'],
  // Only `conclave call` has a flag for the request id, and it adds that advice itself.
  [/Retry it with the same request id\. The error has it as details\.requestId\./, 'It may still take effect.'],
  [/stateMachine is the metadata state machine(?=, but the data folder)/, '--state-machine is missing'],
  [/stateMachine(?= is .*, but the data folder| module )/, '--state-machine'],
];

export function inCommandTerms(message: string): string {
  return REWORDINGS.reduce((text, [pattern, replacement]) => text.replace(pattern, replacement), message);
}
