/** Words the failure of a definition: what has failed, the seed, the calls that show it, and only then any state. */
import type { SimulationFailure } from '../checks/violation.js';
import { runCalls } from './one-replica.js';
import {
  describeBreakingCalls,
  describeDivergingCall,
  findBreakingCalls,
  NOT_REPEATED,
} from './user-breaking-calls.js';
import type { CommandCall, SimulatedCall } from './user-calls.js';
import type { DefinitionWorkload } from './user-definition.js';

export interface ExplainedFailure {
  readonly message: string;
  readonly calls?: readonly SimulatedCall[];
}

const DIVERGENCE_HINT =
  'Check that state() and the commands use no random numbers, no variables of the module, and no clock but this.now.';
/** The messages of these checks end with the states that they have seen. */
const USER_CHECK = /^(invariant|postcondition): /;

/** For the latest run of the workload. */
export function explainFailure(workload: DefinitionWorkload, failure: SimulationFailure): ExplainedFailure {
  const { check, message } = failure;
  const ofSeed = `It happened with seed ${workload.seed}.`;
  if (check.startsWith('equal ')) {
    const cause = describeDivergingCall(workload.callsOfRun(Infinity) as CommandCall[], workload.createReplica);
    return { message: [`${message}. ${DIVERGENCE_HINT}`, ofSeed, cause ?? []].flat().join('\n') };
  }
  // Shortened runs must add no warnings.
  const replayer = workload.withoutGenerator();
  const fails = (calls: readonly SimulatedCall[], firstChecked: number): boolean =>
    runCalls(replayer, calls, { firstChecked })?.check === check;
  // Checking only the last call is quick, and rules out most attempts. With all checks, they run as the option `calls`.
  const calls = findBreakingCalls(workload.callsOfRun(), (kept) => fails(kept, kept.length - 1) && fails(kept, 0));
  if (calls !== null) return explainCalls(replayer, runCalls(replayer, calls) ?? failure, `${ofSeed} `);
  return { message: afterFirstLine(message, USER_CHECK.test(check) ? `${ofSeed} ${NOT_REPEATED}` : ofSeed) };
}

/** For the latest run of the workload, which was on one replica. */
export function explainCalls(
  workload: DefinitionWorkload,
  { check, message }: SimulationFailure,
  origin = '',
): ExplainedFailure {
  const calls = workload.callsOfRun();
  const { list, state } = describeBreakingCalls(calls, workload.createReplica);
  const text = afterFirstLine(message, origin + list);
  return { message: USER_CHECK.test(check) ? text : `${text}\n${state}`, calls };
}

function afterFirstLine(message: string, text: string): string {
  const [first, ...rest] = message.split('\n');
  return [first, text, ...rest].join('\n');
}
