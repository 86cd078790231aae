/**
 * The conditions under which the figures hold: the machine, the versions, and the options of a cluster unless a figure
 * says otherwise.
 */
import { readFileSync } from 'node:fs';
import { availableParallelism, cpus, loadavg, totalmem } from 'node:os';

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

/** The path is relative to dist/bench. */
function packageVersion(): string {
  const manifest = JSON.parse(readFileSync(new URL('../../../package.json', import.meta.url), 'utf8')) as {
    version: string;
  };
  return manifest.version;
}
