/** The report of a drill for people: each failure explained, a line for each other fault, findings and a summary. */
import { printable } from '../../base/text/printable.ts';
import { counted } from '../../base/text/words.ts';
import { fails, hasRunItsCourse, whyInconclusive } from '../verdicts/gate.ts';
import type { DrillAccount, DrillOutcome, DrillReport, DrillResult } from '../report.ts';
import { isBroken } from '../verdicts/verdict.ts';
import { roughly, seconds } from '../words.ts';

type Paint = Readonly<Record<'red' | 'green' | 'yellow' | 'bold', (text: string) => string>>;

const PLAIN: Paint = { red: String, green: String, yellow: String, bold: String };
const OUTCOMES: readonly DrillOutcome[] = [
  'failed',
  'timed-out',
  'passed',
  'flaky',
  'ended-before-recovery',
  'not-reached',
];
const EFFECTS = {
  duplicates:
    'At-least-once delivery can cause these duplicates. Make the service idempotent, or let the test accept them if they do no harm.',
  delay:
    'At-least-once delivery can cause this delay. The rest came late, or was still uncommitted or being retried. If the service still runs, let the test wait longer.',
} as const;
const ONLY_KAFKA = "This covers only the topics. Read the test's error, since brokers cannot see a database or an API.";
const UNNOTICED = 'It passed, but a lost message fails the drill. Let the test check that all messages arrive.';
const INTERRUPTED = 'The drill was interrupted before the other faults had run.';
const LABEL_WIDTH = 13;
const PREPOSITIONS = { written: 'by', 'not stored': 'for', delivered: 'to', committed: 'by' } as const;

const EXCUSES = { known: 'a known failure', permitted: 'does not fail the drill' } as const;

export function reportText(report: DrillReport, paint = PLAIN): string {
  const { results, findings, gone, isComplete } = report;
  const shown = results.filter(isExplained);
  const placed = results.filter(({ runs }) => runs > 0);
  return paragraphs([
    ...shown
      .filter(({ sameCauseAs }) => sameCauseAs === null)
      .map((first) => [
        ...failureLines(first, paint),
        ...entry('Same cause', shown.filter(({ sameCauseAs }) => sameCauseAs === first.id).flatMap(relatedLines)),
      ]),
    [...placed.flatMap((result) => [resultLine(result, paint), ...remarks(result)]), ...gapLines(results, paint)],
    section(
      'Findings without a fault',
      findings.map(({ message }) => message),
      paint,
    ),
    section('Known failures that are gone', gone, paint),
    [...(isComplete ? summaryLines(report) : [INTERRUPTED]), ...untriedLines(report, paint)],
  ]);
}

/** Whether a result gets a paragraph. A known failure gets only its line and the test's output. */
function isExplained({ outcome, excused }: DrillResult): boolean {
  return (isBroken({ outcome }) && excused !== 'known') || outcome === 'flaky';
}

/** The report of a drill that has only made its plan. */
export function planText(report: DrillReport, paint = PLAIN): string {
  const lines = report.plan.map(({ id, estimateMs }) => `${seconds(estimateMs).padStart(8)}  ${printable(id)}`);
  return paragraphs([lines, gapLines(report.results, paint), [estimateLine(report)], untriedLines(report, paint)]);
}

export function estimateLine({ plan, estimateMs }: DrillReport): string {
  return `${counted(plan.length, 'place')}, in about ${roughly(estimateMs)} if all pass.`;
}

function paragraphs(parts: readonly (readonly string[])[]): string {
  return parts.flatMap((lines) => (lines.length === 0 ? [] : [`${lines.join('\n')}\n`])).join('\n');
}

function section(heading: string, lines: readonly string[], paint: Paint): string[] {
  return lines.length === 0 ? [] : [paint.bold(heading), ...lines.map((line) => `  ${printable(line)}`)];
}

function untriedLines({ isComplete, leftOut, notTried }: DrillReport, paint: Paint): string[] {
  const why = isComplete ? 'beyond the budget' : 'interrupted';
  return section('Not tried', [...leftOut.map((id) => `${id} (${why})`), ...notTried], paint);
}

export function resultLine(result: DrillResult, paint: Paint = PLAIN): string {
  const colour = fails(result) ? paint.red : result.outcome === 'passed' ? paint.green : paint.yellow;
  const { permitted, excused } = result;
  const labels = [
    ...(permitted === null ? [] : [excused === 'permitted' ? `permitted ${permitted}` : permitted]),
    ...(excused === null ? [] : [EXCUSES[excused]]),
  ];
  const label = labels.length === 0 ? '' : `  (${labels.join('; ')})`;
  return `${colour(inWords(result.outcome).padEnd(21))}  ${printable(result.id)}${label}`;
}

function inWords(outcome: DrillOutcome): string {
  return outcome.replaceAll('-', ' ');
}

/** One line for each reason why faults do not apply. */
function gapLines(results: readonly DrillResult[], paint: Paint): string[] {
  const byReason = new Map<string, DrillResult>();
  for (const gap of results.filter(({ runs }) => runs === 0)) {
    const earlier = byReason.get(gap.description);
    byReason.set(gap.description, earlier === undefined ? gap : { ...gap, id: `${earlier.id}, ${gap.id}` });
  }
  return [...byReason].map(([reason, gap]) => `${resultLine(gap, paint)}  (${reason})`);
}

function remarks(result: DrillResult): string[] {
  if (isExplained(result)) return [];
  const { outcome, description, evidence, output, outputFile } = result;
  const accepted = isBroken(result) ? [] : evidence.map((text) => `The test accepted this: ${text}`);
  const file = output === '' || outputFile === null ? [] : [outputFile];
  const texts = [...(outcome === 'not-reached' ? [description] : accepted), ...quoted(output), ...file];
  return texts.map((text) => `${' '.repeat(25)}${printable(text)}`);
}

function entry(label: string, lines: readonly string[]): string[] {
  return lines.map((line, at) => `  ${(at === 0 ? label : '').padEnd(LABEL_WIDTH)}${printable(line)}`.trimEnd());
}

/**
 * The short form of a failure with the same cause as an earlier one. The JSON and the files of `--report` have the
 * rest.
 */
function relatedLines({ id, test, evidence, output, outputFile, traceFile, replay }: DrillResult): string[] {
  const lines = [test && `In the test ${test}.`, evidence[0], ...quoted(output), outputFile, traceFile, replay];
  return [id, ...lines.flatMap((line) => (line ? `  ${line}` : []))];
}

function quoted(output: string): string[] {
  return output === '' ? [] : output.split('\n').map((line) => `| ${line}`);
}

export function failureLines(result: DrillResult, paint = PLAIN): string[] {
  const { outcome, evidence, output, runs, failures } = result;
  const how = outcome === 'timed-out' ? `, and was ended after ${seconds(result.durationMs)}` : '';
  return [
    headingOf(result, paint),
    ...entry('Fault', [result.description]),
    ...entry('In test', result.test === null ? [] : [result.test]),
    ...entry(
      'Brokers saw',
      evidence.length > 0 ? evidence : ['The topics have the messages of the quiet runs. See the output of the test.'],
    ),
    ...entry('Accounts', tableLines(result.accounts)),
    ...effectLines(result),
    ...entry('Remedy', result.remedy === null ? [] : [result.remedy]),
    ...entry('Test', [failures === 0 ? UNNOTICED : `It broke in ${failures} of ${counted(runs, 'run')}${how}.`]),
    ...entry('Output', output === '' ? ['(none)'] : quoted(output)),
    ...entry('All output', result.outputFile === null ? [] : [result.outputFile]),
    ...entry('Trace', result.traceFile === null ? [] : [result.traceFile]),
    ...entry('Replay', [result.replay ?? '']),
  ];
}

function effectLines({ permitted, excused }: DrillResult): string[] {
  if (permitted === null) return [];
  return entry(excused === 'permitted' ? 'Permitted' : 'Effect', [EFFECTS[permitted], ONLY_KAFKA]);
}

function headingOf({ id, outcome, excused }: DrillResult, paint: Paint): string {
  const word = paint.bold(inWords(outcome).toUpperCase());
  const place = paint.bold(printable(id));
  return excused === null ? `${paint.red(word)} ${place}` : `${paint.yellow(word)} ${place}  (${EXCUSES[excused]})`;
}

function tableLines(accounts: readonly DrillAccount[] = []): string[] {
  if (accounts.length === 0) return [];
  const hasTests = new Set(accounts.map(({ test }) => test)).size > 1;
  const rows = [
    ['test', 'topic', 'messages', 'fault', 'quiet'],
    ...accounts.map(({ test, topic, step, party, connections, count, quiet }) => {
      const what = `${step} ${PREPOSITIONS[step]} ${party}${connections > 1 ? ` (${connections} connections)` : ''}`;
      return [test ?? '', topic, what, String(count), [...new Set(quiet)].join(' or ')].map(printable);
    }),
  ].map((row) => row.slice(hasTests ? 0 : 1));
  const widthOf = (column: number): number => Math.max(...rows.map((row) => row[column]?.length ?? 0));
  return rows.map((row) => row.map((cell, column) => cell.padEnd(widthOf(column))).join('  '));
}

function summaryLines({ ok, plan, results, durationMs }: DrillReport): string[] {
  if (ok && plan.length === 0) return ['This shard has no place.'];
  const count = (wanted: DrillOutcome): number => results.filter(({ outcome }) => outcome === wanted).length;
  const counts = OUTCOMES.filter((outcome) => count(outcome) > 0).map((each) => `${count(each)} ${inWords(each)}`);
  const broken = results.filter(isBroken);
  const clients = new Set(results.flatMap(({ id }) => id.split(':').slice(1, 2)));
  const lines = [
    [true, `${counts.join(', ') || 'Nothing ran'}, in ${seconds(durationMs)}.`],
    [
      count('ended-before-recovery') > 0,
      'A test that ends before the client has recovered shows nothing. Let it wait for the commits, and check again then.',
    ],
    [
      results.some(({ fault, outcome }) => fault === 'outage' && outcome === 'passed') &&
        !results.some(({ fault }) => fault === 'write-denied'),
      "An outage that the client's own retries outlast does not reach the service. --all tries write-denied, which does.",
    ],
    [
      count('flaky') > 0,
      'A flaky run broke once without harm that the brokers saw, and passed again. It does not fail the drill.',
    ],
    [count('timed-out') > 0, 'If the service only needs more time, set --timeout (timeoutMs).'],
    [
      broken.length > 0 && clients.size > 1,
      'If a client belongs to the test itself, name those of the service with --client (client).',
    ],
    [broken.length === 0 && count('passed') > 0, 'No fault broke the test. That proves nothing beyond these faults.'],
    [!hasRunItsCourse({ results }), whyInconclusive({ results })],
  ] as const;
  return lines.filter(([applies]) => applies).map(([, line]) => line);
}
