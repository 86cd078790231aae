/** `node dist/test/pairs/main.js [--real] [--from SEED] [--pairs COUNT] [--shrink] [--replay SEED [--only NUMBERS]]` */
import { parseArgs } from 'node:util';
import { parseNumbers } from '../../src/simulation/shrink.js';
import type { Difference } from './pair.js';
import { drawPlan, keepOnly, type Plan } from './plan.js';
import { RealStages, REAL_PAIRS_AT_ONCE } from './real/stage.js';
import { checkSafely, report, search, shrink } from './search.js';
import { onSimulatedStage } from './simulated/stage.js';

const { values } = parseArgs({
  options: {
    real: { type: 'boolean', default: false },
    shrink: { type: 'boolean', default: false },
    from: { type: 'string', default: '1' },
    pairs: { type: 'string', default: '100' },
    replay: { type: 'string' },
    only: { type: 'string' },
  },
});
const real = new RealStages();
const onStage = values.real ? real.onStage : onSimulatedStage;

async function found(plan: Plan, difference: Difference) {
  const shown = values.shrink ? await shrink(onStage, plan, difference) : { plan, difference };
  console.log(report(shown.plan, shown.difference, values.real));
  process.exitCode = 1;
}

if (values.replay === undefined) {
  const from = Number(values.from);
  const count = Number(values.pairs);
  const different = await search({ onStage, from, count, atOnce: values.real ? REAL_PAIRS_AT_ONCE : 1, found });
  const { user, system } = process.cpuUsage();
  console.log(
    `${different.length} of ${count} pairs differ; ${Math.round((user + system) / 1_000 / count)} ms of CPU each`,
  );
} else {
  const whole = drawPlan(Number(values.replay));
  const only = values.only === undefined ? undefined : parseNumbers(values.only);
  const plan = only === undefined ? whole : keepOnly(whole, only);
  const difference = await checkSafely(onStage, plan);
  if (difference === null) console.log('no difference');
  else await found(plan, difference);
}
await real.stop();
