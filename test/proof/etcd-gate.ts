/** The tests of the store on etcd, with a current etcd. */
import { delimiter, dirname } from 'node:path';
import { buildWithGo } from '../support/project/downloads.ts';
import type { Gate } from './gate.ts';
import { markedFiles, runTests } from './run-tests.ts';

/** Debian's etcd is past its end of life. Supported releases differ in their permissions, alarms and responses. */
const ETCD = { module: 'go.etcd.io/etcd/server/v3', version: 'v3.7.5' };

export const gate: Gate = async (options) => {
  options.progress('etcd is being built');
  const variables = { PATH: [dirname(await buildWithGo('etcd', ETCD)), process.env['PATH']].join(delimiter) };
  const words = ['consensus/engine/etcd', 'etcd/access', 'etcd/outages', ...markedFiles('etcd', options.size)];
  const goal = `the engine on etcd ${ETCD.version}`;
  return [await runTests({ gate: 'etcd', goal, runner: '../run.ts', words, variables }, options)];
};
