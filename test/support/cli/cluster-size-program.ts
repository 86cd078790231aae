/** Writes the size of the cluster at `CONCLAVE_URL` as JSON into the file that its argument names. */
import { writeFileSync } from 'node:fs';
import { must } from '../../../src/base/errors/assert.ts';
import { readClusterSize } from './cluster-size.ts';

const size = await readClusterSize(must(process.env['CONCLAVE_URL'], 'conclave has set it'));
writeFileSync(must(process.argv[2], 'the file is named'), JSON.stringify(size));
