/** Turns what happened in one run with a fault into its result. */
import { asSentence, counted } from '../../base/text/words.ts';
import { Account } from '../evidence/account.ts';
import type { Comparison, Evidence } from '../evidence/comparison.ts';
import { evidenceIn } from '../evidence/evidence.ts';
import { runOf, type Run } from '../evidence/groups.ts';
import { hasOutputTopic, type ServiceClients } from '../evidence/output-topics.ts';
import { tableOf } from '../evidence/table.ts';
import { idOf } from '../places/places.ts';
import type { Namings, Gap, Step } from '../plan/plan.ts';
import type { DrillAccount, DrillOutcome, DrillResult } from '../report.ts';
import { testNameAt, withoutUnbegun } from '../places/test-spans.ts';
import { lastProgressAt, type Hit, type Recording } from '../recording.ts';
import { seconds } from '../words.ts';

export interface Trial {
  readonly end: 'passed' | 'failed' | 'timed-out';
  readonly output: string;
  readonly outputFile?: string | undefined;
  /** Whether the test called `startCluster`. Known only for a quiet run. */
  readonly hasOwnCluster?: boolean | undefined;
  /** Whether the drill ended the test because the service did not become ready again. */
  readonly hasServiceFailed?: boolean | undefined;
  readonly recording: Recording;
  /** Null: the fault did not strike. */
  readonly hit: Hit | null;
  /** Why the fault could not be completed. */
  readonly problem: string | null;
}

export interface Background {
  /** `quiet` is the second quiet run; the next field is the first. */
  readonly quiet: Recording;
  readonly earlier: Recording;
  readonly namings: Namings;
  readonly outageMs: number;
  /** Default: all clients. */
  readonly service?: ServiceClients | undefined;
  readonly replayOf: (id: string) => string;
}

/** Caches the analysis of the quiet runs for the whole drill. */
const quietRuns = new WeakMap<Background, [Run, Run]>();
const NOUNS = { topic: 'topic', group: 'group', transactionalId: 'transactional id' } as const;
const ALL_CLIENTS: ServiceClients = { includes: () => true, isExact: false };
const NO_OUTPUT = 'The service writes no output topic, so nothing shows that this failure is harmless.';

export function isBroken({ outcome }: Pick<DrillResult, 'outcome'>): boolean {
  return outcome === 'failed' || outcome === 'timed-out';
}

export function check(step: Step, trial: Trial, background: Background): DrillResult {
  const { fault, place } = step;
  const { recording } = trial;
  const id = idOf(fault.name, place);
  const outcome = outcomeOf(step, trial);
  const hasBroken = isBroken({ outcome });
  const comparison = outcome === 'not-reached' ? null : compare(trial, background);
  const seen = evidenceOf(comparison, background);
  const losses = seen.filter(({ kind }) => kind === 'lost');
  const { permitted, notes } = permissionOf(step, comparison, effectOf(step, trial, seen), background);
  const shown = hasBroken ? [...seen, ...notes] : acceptedIn(seen, outcome);
  return {
    fault: fault.name,
    id,
    outcome,
    description: outcome === 'not-reached' ? whyNotReached(trial) : descriptionOf(step, background.outageMs),
    test: struckTest(trial, outcome),
    evidence: shown.map(({ text }) => text),
    accounts: accountsOf(comparison, hasBroken, losses),
    hasEvidence: shown.some(({ kind }) => kind !== 'unproven' && kind !== 'note'),
    isCutOff: isCutOff(trial, seen),
    hasLoss: losses.length > 0,
    excused: null,
    sameCauseAs: null,
    permitted,
    remedy: remedyIn(hasBroken ? seen : losses),
    output: trial.end === 'passed' ? '' : trial.output,
    outputFile: trial.outputFile ?? null,
    traceFile: null,
    replay: background.replayOf(id),
    runs: 1,
    failures: hasBroken ? 1 : 0,
    durationMs: Math.round(recording.endedAt - recording.startedAt),
  };
}

function isCutOff({ end, hasServiceFailed = false }: Trial, evidence: readonly Evidence[]): boolean {
  const wasEnded = end === 'timed-out';
  const isHarm = ({ kind, isPrefix = false }: Evidence): boolean =>
    kind === 'lost' || (kind === 'changed' && !(wasEnded && isPrefix));
  if (end === 'passed' || hasServiceFailed || evidence.some(isHarm)) return false;
  return (
    wasEnded ||
    evidence.some(({ kind, isNotable = false, isPrefix = false }) => isPrefix || (kind === 'delay' && isNotable))
  );
}

function struckTest({ recording, hit }: Trial, outcome: DrillOutcome): string | null {
  return hit === null || outcome === 'not-reached' ? null : testNameAt(recording, hit.at);
}

export function descriptionOf({ fault, place }: Step, outageMs: number): string {
  const client = place.client === '' ? 'a client without an id' : `client ${place.client}`;
  const subject = `${NOUNS[fault.requestKind.subject]} ${place.subject}`;
  const sentence = fault.describe({ client, subject, outage: seconds(outageMs) });
  if (place.moment === 'first') return sentence;
  return `${sentence} That was at ${place.moment === 'last' ? 'the last' : 'a middle'} message.`;
}

function outcomeOf({ fault }: Step, { end, hit, problem, recording }: Trial): DrillOutcome {
  if (hit === null || hit.at > recording.endedAt) return 'not-reached';
  if (end !== 'passed') return end;
  if (problem !== null) return 'not-reached';
  return fault.hasRecovered({ ...recording, hit }) ? 'passed' : 'ended-before-recovery';
}

/** The differences that the test accepted. They are worth reporting unless the test merely ended early. */
function acceptedIn(seen: readonly Evidence[], outcome: DrillOutcome): Evidence[] {
  return seen.filter(
    ({ kind, isNotable = false, isAlwaysShown = false }) =>
      kind === 'lost' || isAlwaysShown || (isNotable && outcome === 'passed'),
  );
}

/** The remedy of the most severe evidence. A remedy for duplicates would mislead where messages may be lost. */
function remedyIn(evidence: readonly Evidence[]): string | null {
  return evidence.find(({ kind, remedy }) => kind === evidence[0]?.kind && remedy !== undefined)?.remedy ?? null;
}

function whyNotReached({ end, problem }: Trial): string {
  if (problem !== null) return `The fault could not be injected: ${asSentence(problem)}`;
  if (end === 'passed') return 'The request that it waited for did not come in this run.';
  return `The test ${end === 'failed' ? 'failed' : 'timed out'} before the fault: it is flaky, or an earlier run has left something behind.`;
}

function compare({ recording, hit, end }: Trial, background: Background): Comparison | null {
  if (hit === null) return null;
  const read = (each: Recording & { hit?: Hit }): Run => runOf(new Account(each, background.namings));
  // A runner may stop at the first failure, so tests that never began are left out of the comparison.
  const comparable = (whole: Recording): Recording =>
    end === 'passed' ? whole : withoutUnbegun(whole, recording, background.namings.test);
  const second = comparable(background.quiet);
  const first = comparable(background.earlier);
  const isWhole = second === background.quiet && first === background.earlier;
  const quiet = (isWhole ? quietRuns.get(background) : undefined) ?? [read(second), read(first)];
  if (isWhole) quietRuns.set(background, quiet);
  const activeAt = Math.max(lastProgressAt(recording.requests), hit.overAt ?? recording.endedAt);
  // Subtract the idle time at the end of the quiet runs, since a build tool may always take long to exit.
  const usualMs = Math.min(
    ...[first, second].map((each) => each.endedAt - (lastProgressAt(each.requests) || each.endedAt)),
  );
  return { run: read({ ...recording, hit }), quiet, hit, idleMs: recording.endedAt - activeAt - usualMs };
}

function accountsOf(comparison: Comparison | null, hasBroken: boolean, losses: readonly Evidence[]): DrillAccount[] {
  return comparison !== null && (hasBroken || losses.length > 0) ? tableOf(comparison) : [];
}

function evidenceOf(comparison: Comparison | null, background: Background): Evidence[] {
  if (comparison === null) return [];
  const evidence = evidenceIn(comparison);
  const unbegun = countTests(background.quiet) - countTests(comparison.quiet[0].account.recording);
  if (unbegun === 0 || evidence.length === 0) return evidence;
  return [
    ...evidence,
    { kind: 'note', text: `The accounts leave out ${counted(unbegun, 'test')} that did not begin.` },
  ];
}

function countTests({ tests = [] }: Recording): number {
  return tests.length;
}

/** The effect of at-least-once delivery that explains a failure. Nothing explains a test that had to be ended. */
function effectOf({ fault }: Step, trial: Trial, evidence: readonly Evidence[]): DrillResult['permitted'] {
  if (trial.end !== 'failed' || trial.hasServiceFailed === true || fault.permitsNothing === true) return null;
  const kinds = new Set(evidence.map(({ kind }) => kind));
  if ((['lost', 'changed', 'unproven'] as const).some((kind) => kinds.has(kind))) return null;
  // A delay is notable if a topic still lacks messages.
  if (evidence.some(({ kind, isNotable }) => kind === 'delay' && isNotable === true)) return 'delay';
  if (kinds.has('duplicates')) return 'duplicates';
  return kinds.has('delay') ? 'delay' : null;
}

/** Permits an effect only if the service has output that the comparison covers. */
function permissionOf(
  { fault }: Step,
  comparison: Comparison | null,
  effect: DrillResult['permitted'],
  { service = ALL_CLIENTS }: Background,
): { permitted: DrillResult['permitted']; notes: Evidence[] } {
  if (comparison === null || effect === null) return { permitted: null, notes: [] };
  const inputTopic = fault.requestKind.api.includes('Fetch') ? comparison.hit.subject : null;
  return hasOutputTopic(comparison, service, inputTopic)
    ? { permitted: effect, notes: [] }
    : { permitted: null, notes: [{ kind: 'note', text: NO_OUTPUT }] };
}

export function resultOfGap({ fault, reason }: Gap): DrillResult {
  const ran = { outcome: 'not-reached', runs: 0, failures: 0, durationMs: 0 } as const;
  const seen = { evidence: [], hasEvidence: false, hasLoss: false, permitted: null, excused: null, remedy: null };
  const left = { output: '', outputFile: null, traceFile: null, replay: null, sameCauseAs: null };
  return { fault, id: fault, description: reason, test: null, ...ran, ...seen, accounts: [], ...left };
}

/** Merges in a later run. The most revealing run is described, so that a permitted failure never hides another. */
export function withRun(earlier: DrillResult, later: DrillResult): DrillResult {
  const rank = (result: DrillResult): number => {
    if (isBroken(result) && result.permitted === null && result.hasEvidence) return 6 + Number(result.hasLoss);
    if (result.hasLoss) return 5;
    if (isBroken(result)) return 3 + Number(result.permitted === null);
    return ['not-reached', 'ended-before-recovery', 'passed'].indexOf(result.outcome);
  };
  const described = rank(later) > rank(earlier) ? later : earlier;
  const traceFile = described.traceFile ?? earlier.traceFile;
  const hasLoss = earlier.hasLoss || later.hasLoss;
  return {
    ...described,
    traceFile,
    hasLoss,
    runs: earlier.runs + later.runs,
    failures: earlier.failures + later.failures,
  };
}
