/**
 * The tests that take too long for CI: a current etcd, Node 22, clients on eager brokers, and each file that is marked
 * for the proof.
 */
import { delimiter, dirname } from 'node:path';
import { EAGER } from '../support/clusters.js';
import { buildWithGo } from '../support/downloads.js';
import { findTestFiles } from '../test-files.js';
import type { Gate, GateRow } from './gate.js';
import { runTests } from './run-tests.js';

/** Debian's etcd is past its end of life. Supported releases differ in their permissions, alarms and responses. */
const ETCD = { module: 'go.etcd.io/etcd/server/v3', version: 'v3.6.17' };

export const gate: Gate = async (options) => {
  options.progress('etcd is being built');
  const etcd = await buildWithGo('etcd', ETCD);
  const PATH = [dirname(etcd), process.env['PATH']].join(delimiter);
  const run = (goal: string, runner: string, words: readonly string[], variables = {}): GateRow =>
    runTests({ gate: 'G18', goal, runner, words, variables: { PATH, ...variables } }, options);
  const marked = findTestFiles().flatMap(({ path, isProof }) =>
    isProof && !path.startsWith('windows/') ? [path] : [],
  );
  // The living services always have eager brokers.
  const ofClients = marked.filter((path) => path.startsWith('clients/') && !path.startsWith('clients/living/'));
  const clients = ['test/clients/', ...ofClients];
  return [
    run(`the engine on etcd ${ETCD.version}`, '../run.js', ['consensus/engine/etcd', 'etcd/access', 'etcd/outages']),
    run('a part of the suite on Node 22', '../nodes/run.js', ['22']),
    run('the clients on eager brokers', '../run.js', clients, { [EAGER]: 'true' }),
    run(`the ${marked.length} files that are marked for the proof`, '../run.js', marked),
  ];
};
