/**
 * The bank in format 1, as a data folder and as an etcd prefix. Each has a snapshot with a note, a deposit and a failed
 * withdrawal, and a second note in the log after it. The fixture must never be written again.
 */
import { deepStrictEqual, rejects } from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import type { ConnectedStateMachine } from '../../../src/index.ts';
import bank from './bank-machine.ts';
import { repositoryRoot } from '../project/repository.ts';
import type { FolderFixture } from '../../upgrade/fixture.ts';
import { everyValue } from './every-value.ts';

const text = gunzipSync(readFileSync(new URL('test/definitions/format-1.json.gz', repositoryRoot))).toString();
const fixture = JSON.parse(text) as Pick<FolderFixture, 'files'> & { keys: [key: string, base64: string][] };

export const storedFiles: FolderFixture['files'] = fixture.files;
export const storedKeys = fixture.keys.map(([key, value]) => ({ key, value: Buffer.from(value, 'base64') }));

/** Repeated request ids must get their stored results, so the encoding of a call must stay the same too. */
export async function checkStoredBank(host: Pick<ConnectedStateMachine, 'client'>): Promise<void> {
  deepStrictEqual((await host.client(bank, { requestId: 'note' }).note(everyValue())).now, 1_000);
  await rejects(host.client(bank, { requestId: 'failure' }).withdraw('ann', 1), /ann has too little/);
  deepStrictEqual(await host.client(bank).notes(), [everyValue(), everyValue()]);
  deepStrictEqual(await host.client(bank).balance('ann'), 5);
}
