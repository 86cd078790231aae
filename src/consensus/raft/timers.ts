/**
 * How long each named timer runs. This code is pure: the shell passes in the configured durations and random numbers.
 * Covers randomised election time-outs (Raft 5.2), check quorum (thesis 6.2), and the lease against disruption (thesis
 * 9.6).
 */
import { unreachable } from '../../base/errors/assert.ts';
import { drawFraction, type Random } from '../../base/random/random.ts';
import type { TimerCommand } from './messages.ts';

export interface TimerDurations {
  readonly electionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
}

export function timerDelayMs(
  command: Extract<TimerCommand, { action: 'start' }>,
  durations: TimerDurations,
  random: Random,
): number {
  const { electionTimeoutMs, heartbeatIntervalMs } = durations;
  switch (command.timer) {
    case 'election':
      return electionTimeoutMs * (1 + drawFraction(random));
    case 'electionSoon': {
      // The grants for the abandoned pre-vote must have arrived by then, or they would count for the next one.
      if (command.hasYielded === true) return (electionTimeoutMs / 3) * (1 + drawFraction(random));
      const range = Math.min((electionTimeoutMs / 12) * 2 ** command.attempt, electionTimeoutMs * 2);
      return range * drawFraction(random);
    }
    case 'heartbeat':
      return heartbeatIntervalMs;
    case 'leaderLease':
    case 'checkQuorum':
    case 'transfer':
      return electionTimeoutMs;
    default:
      return unreachable(command.timer);
  }
}
