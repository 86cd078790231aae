/**
 * The conditions under which the figures hold: the machine, the versions, and the options of a cluster unless a figure
 * says otherwise.
 */
import { availableParallelism, cpus, loadavg, totalmem } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import { packageVersion } from '../../src/base/versions/package-version.ts';

export interface Circumstances {
  readonly startedAt: string;
  readonly machine: Readonly<Record<string, string | number>>;
  readonly configuration: Readonly<Record<string, string | number | boolean>>;
}

export function describeMachine(): Omit<Circumstances, 'configuration'> {
  const [loadAverage = 0] = loadavg();
  return {
    startedAt: new Date().toISOString(),
    machine: {
      cpu: cpus()[0]?.model.trim() ?? 'unknown',
      cores: availableParallelism(),
      memoryGigabytes: Math.round(totalmem() / 1e9),
      node: process.version,
      platform: `${process.platform} ${process.arch}`,
      loadAverage: Number(loadAverage.toFixed(1)),
    },
  };
}

export function describeCircumstances(quick: boolean): Circumstances {
  return {
    ...describeMachine(),
    configuration: {
      conclave: packageVersion(),
      quick,
      clusterNodes: 3,
      durability: 'memory unless said',
      electionTimeoutMs: 300,
      heartbeatIntervalMs: 100,
      opaqueEntryBytes: 128,
    },
  };
}

export function circumstancesText({ startedAt, machine, configuration }: Circumstances): string {
  const words = Object.entries({ ...machine, ...configuration }).map(([name, value]) => `${name} ${value}`);
  return [startedAt, ...words].join(' · ');
}

/** The settings that change a figure without being a part of its name. */
const COMPARED_SETTINGS = [
  'cpu',
  'cores',
  'node',
  'platform',
  'quick',
  'warmUpMs',
  'runMs',
  'repeats',
  'electionTimeoutMs',
  'regions',
];

export function warnOfDifferences(before: Circumstances, now: Record<'machine' | 'configuration', object>): void {
  const saved = { ...before.machine, ...before.configuration };
  const current: Record<string, unknown> = { ...now.machine, ...now.configuration };
  for (const name of COMPARED_SETTINGS) {
    if (name in saved && name in current && !isDeepStrictEqual(saved[name], current[name]))
      console.error(
        `bench: warning: The runs differ: ${name} was ${JSON.stringify(saved[name])}, and is now ${JSON.stringify(current[name])}.`,
      );
  }
}
