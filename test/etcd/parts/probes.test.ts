/** What the health and the readiness on etcd make of the responses to their own requests. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { EtcdResponses } from '../../../src/etcd/etcd-messages.ts';
import { checkStore, type EtcdReport } from '../../../src/etcd/etcd-status.ts';
import { whyNotReady } from '../../../src/service/readiness.ts';
import type { ServedHandle } from '../../../src/service/served.ts';

const test = suite('probes on etcd');
const SILENT = { kind: 'unavailable', message: 'no response' } as const;
const REFUSED = { kind: 'refused', message: 'permission denied' } as const;

const ROWS: [string, Partial<EtcdResponses>, boolean][] = [
  ['a healthy etcd', {}, true],
  ['a full quota', { alarms: ['NOSPACE'] }, false],
  ['a member without a majority', { alarms: SILENT }, false],
  ['a silent member', { member: SILENT, alarms: REFUSED }, false],
  ['refused permissions', { member: REFUSED, alarms: REFUSED, compaction: REFUSED }, true],
  ['an earlier compaction without a response', { compaction: SILENT }, true],
];

for (const [name, responses, passes] of ROWS) {
  test(`both ${passes ? 'pass' : 'fail'} for ${name}`, async () => {
    const answers = { member: { version: '3.6.0', databaseBytes: 1 }, alarms: [], compaction: null, ...responses };
    const status = checkStore({ problem: null, joined: true, controller: 'a', answers } as unknown as EtcdReport, null);
    const reason = await whyNotReady({ status: () => Promise.resolve(status) } as ServedHandle);
    assert.equal([status.healthy, reason === null], [passes, passes]);
  });
}

test.run();
