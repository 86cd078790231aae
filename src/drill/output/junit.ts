/** The report of a drill as JUnit XML, which CI systems show. Each place is a test case. */
import { printable } from '../../base/text/printable.ts';
import { fails, hasRunItsCourse, whyInconclusive } from '../verdicts/gate.ts';
import { failureLines } from './report-text.ts';
import type { DrillReport, DrillResult } from '../report.ts';

type Kind = 'failure' | 'error' | 'skipped' | 'system-out';

interface Case {
  readonly name: string;
  readonly ms: number;
  readonly kind: Kind;
  readonly message: string;
  readonly lines: readonly string[];
}

/** `problem`: why the drill could not be run or finished. */
export function junitXml(
  report: Pick<DrillReport, 'ok' | 'results' | 'leftOut' | 'durationMs'>,
  problem: string | null,
): string {
  const remark = (name: string, kind: Kind, message: string): Case => ({ name, ms: 0, kind, message, lines: [] });
  const trouble = problem ?? (report.ok || hasRunItsCourse(report) ? null : whyInconclusive(report));
  const cases = [
    ...report.results.map(caseOf),
    ...report.leftOut.map((id) => remark(id, 'skipped', 'The drill ended before this place.')),
    ...(trouble === null ? [] : [remark('drill', 'error', trouble)]),
  ];
  const count = (kind: Kind): number => cases.filter((each) => each.kind === kind).length;
  const totals = `tests="${cases.length}" failures="${count('failure')}" errors="${count('error')}" skipped="${count('skipped')}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    '<testsuites>',
    `  <testsuite name="conclave drill" ${totals} time="${report.durationMs / 1000}">`,
    ...cases.map(({ name, ms, kind, message, lines }) => {
      const detail = `<${kind}${kind === 'system-out' ? '' : ` message="${escaped(message)}"`}>${lines.map(escaped).join('\n')}</${kind}>`;
      return `    <testcase classname="drill.${escaped(name.split(':')[0] ?? '')}" name="${escaped(name)}" time="${ms / 1000}">${detail}</testcase>`;
    }),
    '  </testsuite>',
    '</testsuites>\n',
  ].join('\n');
}

function caseOf(result: DrillResult): Case {
  const { id: name, durationMs: ms, outcome, evidence, test } = result;
  const description = test === null ? result.description : `${result.description} That was in the test ${test}.`;
  if (result.failures > 0 || outcome === 'failed') {
    const message = [description, ...evidence].join(' ');
    return { name, ms, kind: fails(result) ? 'failure' : 'system-out', message, lines: failureLines(result) };
  }
  if (outcome === 'passed') return { name, ms, kind: 'system-out', message: '', lines: [description, ...evidence] };
  const message =
    outcome === 'not-reached'
      ? description
      : `The test ${test === null ? '' : `${test} `}ended before the client had recovered.`;
  return { name, ms, kind: 'skipped', message, lines: [] };
}

/** XML cannot hold control characters, half a surrogate pair or U+FFFE and U+FFFF in any form. */
function escaped(text: string): string {
  return printable(text)
    .replace(/[\p{Cs}\ufffe\uffff]/gu, '\ufffd')
    .replace(/[<>&"]/g, (each) => `&#${each.charCodeAt(0)};`);
}
