/** `node test/drill/generated/main.ts faults|programs|mistakes SEED [RUNS] [AT_ONCE]` judges generated runs. */
import { checkCommands, checkFaults, checkMistakes, summaryOf, textOf } from './oracle.ts';

const [kind = '', ...numbers] = process.argv.slice(2);
const [from = 1, runs = 1, atOnce = 1] = numbers.map(Number);
const check = { mistakes: checkMistakes, programs: checkCommands }[kind] ?? checkFaults;
const all = await check({ from, runs, atOnce, onRun: (checked) => process.stdout.write(`${textOf(checked)}\n`) });
process.stdout.write(`${summaryOf(all)}\n`);
process.exitCode = all.some(({ errors }) => errors.length > 0) ? 1 : 0;
