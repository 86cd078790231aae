/**
 * A process that starts a cluster, kills one victim, and prints how many milliseconds the failover took.
 * `first-kill.ts` starts it; it is not a benchmark itself.
 */
import { leaderKilled, loseLeaders } from './failover.ts';
import type { Victim } from './first-kill.ts';
import { killFirstBroker } from './kafka/failover.ts';

const victim = JSON.parse(process.argv[2] ?? '') as Victim;
const gapMs =
  victim === 'leader' ? (await loseLeaders(leaderKilled, 1)).gapsMs[0] : await killFirstBroker(victim.partitions);
process.stdout.write(JSON.stringify(gapMs));
