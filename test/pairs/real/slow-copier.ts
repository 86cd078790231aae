/** The copier as a program with another client, whose handler takes up to two seconds. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { COPIERS, LONGEST_WORK_MS, type CopierName } from '../../clients/copiers/copiers.ts';
import { drawPlan, numbersOf, type Action, type Plan, type ReaderPlan } from '../plan.ts';
import type { Reading } from '../stage.ts';

const RAISES_LEADER_EPOCH: ReadonlySet<Action['kind']> = new Set([
  'kill',
  'bounce',
  'loseData',
  'moveLeader',
  'reassign',
]);

/**
 * The plan of a seed as it fits such a copier. Only a clear that waits for commits covers a slow handler, and a program
 * cannot be paused.
 */
export function drawSlowPlan(seed: number): Plan {
  const plan = drawPlan(seed);
  const number = Math.max(...numbersOf(plan)) + 1;
  const copier = {
    name: 'copier',
    clientId: 'copier',
    topic: 'input',
    protocol: 'classic',
    startsAt: 'earliest',
  } as const;
  const readers = plan.readers.filter(({ name }) => name !== 'tail');
  const isPossible = (step: Action) => step.kind !== 'hold';
  return {
    ...plan,
    between: 'clear',
    options: [{ waitForCommits: ['*'], number }],
    readers: readers.some(({ name }) => name === 'copier') ? readers : [{ ...copier, number: number + 1 }, ...readers],
    first: avoidOldLeaderEpochs(plan.first.filter(isPossible)),
  };
}

/**
 * The manual: a consumer stalls if it keeps the higher leader epoch of a deleted topic. Java does after a late commit,
 * and librdkafka whenever the test itself creates the topic again.
 */
function avoidOldLeaderEpochs(steps: Plan['first']): Plan['first'] {
  return steps.flatMap((step, at) => {
    const deletesInput = (step.kind === 'delete' || step.kind === 'recreate') && step.topic === 'input';
    const mayStall = deletesInput && steps.slice(0, at).some(({ kind }) => RAISES_LEADER_EPOCH.has(kind));
    if (!mayStall) return step;
    const isReplaced =
      step.kind === 'recreate' || steps.slice(at + 1).some((later) => 'topic' in later && later.topic === 'input');
    return isReplaced ? [] : [{ kind: 'drain', number: step.number }, step];
  });
}

export async function startSlowCopier(client: CopierName, brokers: string[], plan: ReaderPlan, reading: Reading) {
  const [program, ...words] = await COPIERS[client]();
  const route = ['copier', plan.topic, 'output', plan.clientId, plan.startsAt].join(':');
  const child = spawn(program, [...words, brokers.join(), String(LONGEST_WORK_MS), route], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const ended = once(child, 'close');
  createInterface({ input: child.stdout }).on('line', (line) => {
    const [, verb, rest = ''] = /^(\w+) (.*)$/.exec(line) ?? [];
    if (verb === 'received' || verb === 'copied' || verb === 'noticed') reading[verb](rest);
  });
  return {
    async close() {
      child.kill('SIGKILL');
      await ended;
    },
  };
}
