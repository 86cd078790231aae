/**
 * Replays one mutated input: `node test/malformed/replay.ts KIND SEED NUMBER`. It prints the outcome, and ends
 * with exit code 1 if a rule did not hold. The whole group is tried first, since the usual time of its inputs decides
 * which one is slow.
 */
import { GROUP, InputWatch, targetOf, tryGroup } from './inputs.ts';

const [kind = '', seed = '1', number = '0'] = process.argv.slice(2);
const target = targetOf(kind);
const watch = new InputWatch(target, () => undefined);
const group = Math.floor(Number(number) / GROUP);
const failure = tryGroup(target, Number(seed), group ^ 1, watch) ?? tryGroup(target, Number(seed), group, watch);
console.log(failure === null ? 'every rule held' : `${failure.kind} ${failure.number}: ${failure.problem}`);
process.exitCode = failure === null ? 0 : 1;
