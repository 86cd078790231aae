/**
 * A deliberate departure from Apache Kafka. The files in `departures` list them, and the manual's table is made from
 * those.
 */
import { readdirSync } from 'node:fs';
import type { Json } from './normaliser.ts';

/** One place where two normalised responses differ. */
export interface Difference {
  readonly api: string;
  readonly version: number;
  readonly request: Json;
  /** Kafka's and Conclave's. */
  readonly responses: readonly [Json, Json];
  /** The names of the fields that lead to the place. Empty: the whole response. */
  readonly path: string;
  readonly kafka: Json | undefined;
  readonly here: Json | undefined;
  /** The exchanges with Conclave before this one, with an API and its version as the label. */
  readonly earlier: readonly { readonly label: string; readonly request: Json; readonly response: Json }[];
}

export interface Departure {
  /** The four columns of the table. */
  readonly request: string;
  readonly kafka: string;
  readonly here: string;
  readonly reason: string;
  /** Absent: the normaliser removes the difference. */
  readonly matches?: (difference: Difference) => boolean;
  /** The states of the clusters differ afterwards, so the rest of the sequence is not compared. */
  readonly endsRun?: true;
}

/** The exports named `name` of the files in a folder beside this file. */
export async function importAll<Export>(folder: string, name: string): Promise<Export[]> {
  const files = readdirSync(new URL(`${folder}/`, import.meta.url)).filter((file) => file.endsWith('.ts'));
  const modules = files.sort().map((file) => import(`./${folder}/${file}`) as Promise<Record<string, Export>>);
  return (await Promise.all(modules)).flatMap((module) => module[name] ?? []);
}

/** With an older `release`, also those that only older releases have. */
export async function loadDepartures(release?: string): Promise<Departure[]> {
  const older = release === undefined ? [] : await loadOlderDepartures();
  return [...(await importAll<Departure>('departures', 'departures')), ...older];
}

export function loadOlderDepartures(): Promise<Departure[]> {
  return importAll('departures', 'olderDepartures');
}

export function hasSucceeded(response: Json): boolean {
  return JSON.stringify(response).includes('"errorCode":0');
}
