/**
 * Writes one format's digests into `released-logs.json`.
 * Usage: `node test/definitions/record-released-logs.ts FORMAT BUILT_RELEASE [LOGS]`.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { FormatVersion } from '../../src/definitions/format.ts';
import type * as Release from '../../src/definitions/state-machine.ts';
import { digestOfLog, RECORDED } from './released-logs.ts';

const [format = '1', checkout = '.', logs = '40'] = process.argv.slice(2);
const release = (await import(
  pathToFileURL(resolve(checkout, 'dist/library/state-machine.js')).href
)) as typeof Release;
const digests = Array.from({ length: Number(logs) }, (_, log) =>
  digestOfLog(release.defineStateMachine, Number(format) as FormatVersion, log + 1),
);
const recorded = JSON.parse(readFileSync(RECORDED, 'utf8')) as object;
writeFileSync(RECORDED, `${JSON.stringify({ ...recorded, [format]: digests }, null, 2)}\n`);
