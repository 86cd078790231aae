/** The warnings by which a passing simulation admits that it has not tested long times, a timer or an upgrade. */
import type { AnyDefinition } from '../../definitions/definition.ts';
import { versionOf } from '../../definitions/versions/versions.ts';

interface Options {
  readonly stateMachine: AnyDefinition;
  readonly maxClockStepMs?: number | undefined;
  readonly fromPrevious?: boolean | undefined;
}

/** For a definition that reads `this.now`. */
export function describeUntestedTime({ maxClockStepMs }: Options, longestRunMs: number): string[] {
  if (maxClockStepMs !== undefined) return [];
  return [
    `The definition reads this.now, but no simulated run has covered more than ${Math.ceil(longestRunMs / 1_000)} seconds, ` +
      'so nothing that lasts longer has expired. Set maxClockStepMs above your longest lease or timeout.',
  ];
}

export function describeUntestedTimers(names: readonly string[]): string[] {
  return names.map((name) => `The timer "${name}" has never run, since no simulated call has made it due.`);
}

/** For generated calls that begin with the newest version. */
export function describeUntestedUpgrade({ stateMachine, fromPrevious }: Options): string[] {
  const upgrade = nameUpgrade(stateMachine);
  if (upgrade === null || fromPrevious !== undefined) return [];
  return [`${upgrade} is not tested. Pass fromPrevious: true to test it, or false to turn this warning off.`];
}

/** `commands`: those of the former version that have never changed its state. */
export function describeUntestedEffects({ stateMachine }: Options, commands: readonly string[]): string[] {
  const upgrade = nameUpgrade(stateMachine);
  if (upgrade === null || commands.length === 0) return [];
  const names = commands.map((command) => `${command}()`).join(', ');
  return [
    `${upgrade} is not tested with the effects of ${names}, since no generated call has changed the state before it. Give previous args or examples for them.`,
  ];
}

function nameUpgrade(definition: AnyDefinition): string | null {
  const { previous } = definition;
  return previous === undefined ? null : `The upgrade from version ${versionOf(previous)} to ${versionOf(definition)}`;
}
