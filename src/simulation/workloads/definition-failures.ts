/** Words the failure of a definition: what has failed, the seed, the calls that show it, and only then any state. */
import type { SimulationFailure } from '../checks/violation.ts';
import { minimize } from '../shrink.ts';
import { runCalls } from './one-replica.ts';
import {
  describeBreakingCalls,
  describeDivergingCall,
  findBreakingCalls,
  NOT_REPEATED,
} from './user-breaking-calls.ts';
import { toSource, type CommandCall, type QueryCall, type SimulatedCall } from './user-calls.ts';
import type { DefinitionWorkload } from './user-definition.ts';

export interface ExplainedFailure {
  readonly message: string;
  readonly calls?: readonly SimulatedCall[];
  readonly callsSource?: string;
}

const DIVERGENCE_HINT =
  'Check that state() and the commands use no variables of the module, and that only commands read the time or random numbers, from Date and this.random(). ' +
  'If a module keeps a reference, as in const { random } = Math, import conclave/testing before that module. A kept reference to the class Date stays real in simulate(), unlike in a cluster.';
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
  if (calls === null)
    return { message: afterFirstLine(message, USER_CHECK.test(check) ? `${ofSeed} ${NOT_REPEATED}` : ofSeed) };
  const shortest = withFewestQueries(calls, (kept) => fails(kept, 0));
  return explainCalls(replayer, runCalls(replayer, shortest) ?? failure, `${ofSeed} `);
}

/** A generated run has at most one switch. It keeps only the queries that the failure needs. */
function withFewestQueries(calls: SimulatedCall[], fails: (calls: SimulatedCall[]) => boolean): SimulatedCall[] {
  const position = calls.findIndex(({ queries }) => queries !== undefined);
  const switchCall = calls[position];
  if (switchCall?.queries === undefined) return calls;
  const { queries, ...plain } = switchCall;
  const keeping = (kept: readonly QueryCall[]): SimulatedCall[] =>
    calls.with(position, kept.length === 0 ? plain : { ...plain, queries: kept });
  return keeping(minimize(queries, (kept) => fails(keeping(kept))));
}

/** For the latest run of the workload, which was on one replica. */
export function explainCalls(
  workload: DefinitionWorkload,
  { check, message }: SimulationFailure,
  origin = '',
): ExplainedFailure {
  const calls = workload.callsOfRun();
  const { list, state } = describeBreakingCalls(calls, workload.createReplica);
  // The stack frames of an error stay beside its message.
  const text = check === 'unexpected error' ? `${message}\n${origin}${list}` : afterFirstLine(message, origin + list);
  return { message: USER_CHECK.test(check) ? text : `${text}\n${state}`, calls, callsSource: toSource(calls) };
}

function afterFirstLine(message: string, text: string): string {
  const [first, ...rest] = message.split('\n');
  return [first, text, ...rest].join('\n');
}
