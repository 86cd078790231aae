/** `node dist/test/drill/generated/main.js faults|mistakes SEED [RUNS] [AT_ONCE]` prints and judges generated runs. */
import { judgeFaults, judgeMistakes, summaryOf, textOf } from './judge.js';

const [kind, ...numbers] = process.argv.slice(2);
const [from = 1, runs = 1, atOnce = 1] = numbers.map(Number);
const judge = kind === 'mistakes' ? judgeMistakes : judgeFaults;
const all = await judge({ from, runs, atOnce, onRun: (judged) => process.stdout.write(`${textOf(judged)}\n`) });
process.stdout.write(`${summaryOf(all)}\n`);
process.exitCode = all.some(({ errors }) => errors.length > 0) ? 1 : 0;
