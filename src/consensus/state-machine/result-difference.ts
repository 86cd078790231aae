/** An entry whose result or writes differ from the acknowledged ones, and the words for it. */
import { ADVICE } from '../../base/errors/advice.js';
import { invalid, type ClusterError, type ErrorValue } from '../../base/errors/errors.js';

/** The first entry of a replay, or of a process on etcd, whose result or writes differ from the acknowledged ones. */
export interface ResultDifference {
  readonly index: number;
  /** Null for a state machine with bytes, and if the entry is no longer known. */
  readonly command: string | null;
}

export function describeDifference({ index, command }: ResultDifference): string {
  const what = command === null ? 'the entry' : `the command "${command}"`;
  return `${what} at log index ${index} has another result or other writes in this process than where it was acknowledged`;
}

/** For a process on etcd that has diverged while it ran. */
export function explainDifference(difference: ResultDifference): string {
  return (
    `This process has diverged, and refuses calls: ${describeDifference(difference)}. ` +
    `The process that wrote the entry may be the wrong one. Before you restart any process, compare their states with ${ADVICE.localReads}. ` +
    "If this state is wrong, restart this process with the writer's code and environment. " +
    `${ADVICE.forceSnapshot} ${ADVICE.compareResults}`
  );
}

export function refuseDivergedCall(difference: ResultDifference): ClusterError {
  return invalid(explainDifference(difference), { reason: 'diverged', index: difference.index });
}

export function refuseReplay(difference: ResultDifference, source: 'folder' | 'etcd'): ClusterError {
  const save = source === 'folder' ? 'send a command' : `run ${ADVICE.forceMethod} while no other process runs`;
  return invalid(
    `The start is refused, since its replay of the log differs: ${describeDifference(difference)}. Nothing was saved. ` +
      'To keep the acknowledged state, start the former code with its libraries and environment, such as the time zone, and stop it cleanly. ' +
      `If this error returns afterwards, start the former code again, ${save}, and then stop it. ` +
      `To accept the state that this code computes instead, ${ADVICE.startUncompared}, ${save}, and stop cleanly.`,
    { reason: 'replayDiffers', method: 'apply', index: difference.index },
  );
}

export function isRefusedReplay(error: Pick<ErrorValue, 'details'> | null): boolean {
  return error?.details?.['reason'] === 'replayDiffers';
}
