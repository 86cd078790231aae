/**
 * `node test/pairs/main.ts [--real | --client NAME] [--from SEED] [--pairs COUNT] [--shrink]
 * [--replay SEED [--only NUMBERS]]`
 */
import { parseArgs } from 'node:util';
import { parseNumbers } from '../../src/simulation/shrink.ts';
import { COPIERS, type CopierName } from '../clients/copiers/copiers.ts';
import type { Difference } from './pair.ts';
import { drawPlan, keepOnly, type Plan } from './plan.ts';
import { drawSlowPlan } from './real/slow-copier.ts';
import { RealStages, REAL_PAIRS_AT_ONCE } from './real/stage.ts';
import { checkSafely, report, search, shrink } from './search.ts';
import { onSimulatedStage } from './simulated/stage.ts';

const { values } = parseArgs({
  options: {
    real: { type: 'boolean', default: false },
    client: { type: 'string' },
    shrink: { type: 'boolean', default: false },
    from: { type: 'string', default: '1' },
    pairs: { type: 'string', default: '100' },
    replay: { type: 'string' },
    only: { type: 'string' },
  },
});
if (values.client !== undefined && !Object.hasOwn(COPIERS, values.client))
  throw new Error(`--client must be one of: ${Object.keys(COPIERS).join(', ')}.`);
const client = values.client as CopierName | undefined;
const flags = client === undefined ? (values.real ? ['--real'] : []) : ['--client', client];
const isReal = flags.length > 0;
const draw = client === undefined ? drawPlan : drawSlowPlan;
const real = new RealStages(client);
const onStage = isReal ? real.onStage : onSimulatedStage;

async function found(plan: Plan, difference: Difference) {
  const shown = values.shrink ? await shrink(onStage, plan, difference) : { plan, difference };
  console.log(report(shown.plan, shown.difference, flags));
  process.exitCode = 1;
}

if (values.replay === undefined) {
  const from = Number(values.from);
  const count = Number(values.pairs);
  const different = await search({ onStage, from, count, atOnce: isReal ? REAL_PAIRS_AT_ONCE : 1, draw, found });
  const { user, system } = process.cpuUsage();
  console.log(
    `${different.length} of ${count} pairs differ; ${Math.round((user + system) / 1_000 / count)} ms of CPU each`,
  );
} else {
  const whole = draw(Number(values.replay));
  const only = values.only === undefined ? undefined : parseNumbers(values.only);
  const plan = only === undefined ? whole : keepOnly(whole, only);
  const difference = await checkSafely(onStage, plan);
  if (difference === null) console.log('no difference');
  else await found(plan, difference);
}
await real.stop();
