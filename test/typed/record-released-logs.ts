/** Writes `released-logs.json`. Usage: `node dist/test/typed/record-released-logs.js BUILT_RELEASE [LOGS]`. */
import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as Release from '../../src/typed/state-machine.js';
import { digestOfLog, RECORDED } from './released-logs.js';

const [checkout = '.', logs = '40'] = process.argv.slice(2);
const release = (await import(
  pathToFileURL(resolve(checkout, 'dist/src/typed/state-machine.js')).href
)) as typeof Release;
const digests = Array.from({ length: Number(logs) }, (_, log) => digestOfLog(release.defineStateMachine, log + 1));
writeFileSync(RECORDED, `${JSON.stringify(digests, null, 2)}\n`);
