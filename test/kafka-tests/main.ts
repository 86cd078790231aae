/** `node test/kafka-tests/main.ts [--kafka] [--lanes N] [--logs FOLDER] [PATTERN...]`: see `README.md`. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { DEFAULT_LANES, runKafkaTests } from './run.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { kafka: { type: 'boolean' }, lanes: { type: 'string' }, logs: { type: 'string' } },
});
const rows = await runKafkaTests(
  {
    wanted: positionals.length > 0 ? positionals : ['*'],
    onKafka: values.kafka === true,
    lanes: Number(values.lanes ?? DEFAULT_LANES),
    logs: resolve(values.logs ?? mkdtempSync(join(tmpdir(), 'kafka-tests-'))),
  },
  { progress: console.log, tell: console.error },
);
for (const { goal, reached, passed } of rows) console.log(`${passed ? 'ok' : 'failed'}: ${goal}: ${reached}`);
if (rows.length === 0) console.error('A pattern begins with requests, tools, streams, connect or *.');
process.exitCode = rows.length > 0 && rows.every(({ passed }) => passed) ? 0 : 1;
