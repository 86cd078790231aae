/** The tables that a run prints: all figures, what has changed, and at the end the goals. */
import type { Colours } from '../../src/cli/output/screen.ts';
import { table } from '../../src/cli/output/tables.ts';
import { oneLine } from '../../src/base/text/printable.ts';
import type { Answer, Change } from './compare.ts';
import { detailText, goalText, isMeasured, isMet, quantity, reachedText, verdictText } from './figure.ts';

export function figureTable(answers: readonly Answer[], colours: Colours): string {
  return table(
    [['QUESTION'], ['FIGURE'], ['MEASURED', 'right'], ['GOAL', 'right'], [''], ['DETAILS']],
    answers.map((answer) => [
      answer.question,
      answer.name,
      reachedText(answer),
      goalText(answer),
      coloured(answer, colours),
      detailText(answer),
    ]),
    colours,
  );
}

/** Includes goals that could not be measured. Without their rows it would look as if no such goal existed. */
export function goalTable(answers: readonly Answer[], colours: Colours): string {
  return table(
    [['WORK'], ['REACHED', 'right'], ['GOAL', 'right'], ['']],
    answers
      .filter((answer) => answer.goal !== undefined || !isMeasured(answer))
      .map((answer) => {
        const verdict = isMeasured(answer) ? coloured(answer, colours) : answer.note;
        return [answer.name, reachedText(answer), goalText(answer), verdict];
      }),
    colours,
  );
}

export function changeTable(changes: readonly Change[], colours: Colours): string {
  const valueText = (value: number | null, { unit }: Change): string => (value === null ? '-' : quantity(value, unit));
  const changeText = ({ changePercent }: Change): string =>
    changePercent === null ? '-' : `${changePercent < 0 ? '' : '+'}${changePercent.toFixed(1)} %`;
  const verdicts = { worse: colours.red('worse'), better: colours.green('better'), '': '' };
  // The figures of a load belong to no question.
  const hasQuestions = changes.some(({ question }) => question !== '');
  return table(
    [
      ...(hasQuestions ? [['QUESTION'] as const] : []),
      ['FIGURE'],
      ['BEFORE', 'right'],
      ['NOW', 'right'],
      ['CHANGE', 'right'],
      [''],
    ],
    changes.map((change) => [
      ...(hasQuestions ? [change.question] : []),
      oneLine(change.name),
      valueText(change.before, change),
      valueText(change.now, change),
      changeText(change),
      verdicts[change.verdict],
    ]),
    colours,
  );
}

function coloured(answer: Answer, colours: Colours): string {
  if (answer.goal === undefined || !isMeasured(answer)) return verdictText(answer);
  return isMet(answer) ? colours.green(verdictText(answer)) : colours.red(verdictText(answer));
}
