/**
 * The files in `recordings`. `NAME.jsonl` has the kept scripts of a scenario, which once showed a difference or a new
 * error. `NAME.json.br` has these and the first seeds with the responses of Apache Kafka. `3.6/NAME.json.br` has those
 * of that release.
 */
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import type { Scenario, Step } from './scenario.ts';
import type { Observation } from './transcript.ts';

export interface Script {
  /** A seed, or why the script was kept. */
  readonly title: string;
  readonly steps: readonly Step[];
}

export interface Recording extends Script {
  readonly responses: readonly Observation[];
}

function fileOf({ name }: Pick<Scenario, 'name'>, ending: string): URL {
  return new URL(`recordings/${name}.${ending}`, import.meta.url);
}

export function readScripts(scenario: Scenario): Script[] {
  const file = fileOf(scenario, 'jsonl');
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
  return lines.filter((line) => line !== '').map((line) => JSON.parse(line) as Script);
}

export function keepScript(scenario: Scenario, script: Script): void {
  if (readScripts(scenario).some(({ steps }) => JSON.stringify(steps) === JSON.stringify(script.steps))) return;
  appendFileSync(fileOf(scenario, 'jsonl'), `${JSON.stringify(script)}\n`);
}

function recordingsOf({ name }: Scenario, release?: string): URL {
  return fileOf({ name: release === undefined ? name : `${release}/${name}` }, 'json.br');
}

export function readRecordings(scenario: Scenario, release?: string): Recording[] {
  return JSON.parse(brotliDecompressSync(readFileSync(recordingsOf(scenario, release))).toString()) as Recording[];
}

export function writeRecordings(scenario: Scenario, recordings: readonly Recording[], release?: string): void {
  const params = { [constants.BROTLI_PARAM_QUALITY]: 9 };
  writeFileSync(recordingsOf(scenario, release), brotliCompressSync(JSON.stringify(recordings), { params }));
}
