/**
 * Can exploration find defects? Each known way to get Raft wrong is planted into a copy of the core. It must be found
 * by the harm that it does to the cluster, since single turns are not checked here. The shortest path to the harm is
 * printed.
 * @proof It explores many thousands of states for each defect.
 * @quick
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { occurrences, withDefect } from './defective-explorer.ts';
import { PLANTED_DEFECTS } from './planted-defects.ts';
import { SCENARIOS } from './scenarios.ts';

const MAXIMUM_STATES = 400_000;

const test = suite('planted defects');

for (const defect of PLANTED_DEFECTS) {
  test(`is found: ${defect.name}`, async () => {
    assert.is(occurrences(defect), 1, `in ${defect.file}.ts occurs exactly once: ${defect.text}`);
    const scenario = must(
      SCENARIOS.find(({ name }) => name === defect.scenario),
      'the scenario of the defect',
    );
    const { counterexample, states } = await withDefect(defect, (search) =>
      search(scenario, { maximumStates: MAXIMUM_STATES, checks: 'cluster' }),
    );
    assert.ok(counterexample, `nothing is wrong with ${states} states`);
    console.log(`${defect.name}\n${scenario.name}: ${scenario.about}; ${states} states`);
    console.log(`${counterexample.trace.join('\n')}\n`);
  });
}

test.run();
