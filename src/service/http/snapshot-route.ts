/**
 * Sends a snapshot of the running cluster. It is saved in a temporary file first, since a change of the leader makes
 * the cluster start over, and since a slow client must not keep a captured state in memory.
 */
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import type { ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { RESPONSE_ALREADY_SENT } from '@hono/node-server/utils/response';
import { ClusterError } from '../../base/errors/errors.ts';
import { causeOf } from '../../base/errors/system-errors.ts';
import { removeAll } from '../../base/platform/files.ts';
import { makeTemporaryFolder } from '../../base/platform/temporary-folder.ts';
import type { CommonParts } from '../parts.ts';
import { waitOf } from '../requests/body.ts';
import { Refusal } from '../requests/error-response.ts';
import type { App } from './web.ts';

const ON_ETCD =
  'This process keeps its log in etcd. To back that up while it runs, use conclave migrate --from etcd ' +
  '--endpoints URL --prefix PREFIX --data FOLDER, and add --state-machine FILE for your own state machine.';

export function addSnapshotRoute(app: App, { served: { cluster }, limits }: CommonParts): void {
  let running = 0;
  app.post('/v1/snapshot', async (context) => {
    if (cluster === null) throw new Refusal('OtherEngine', ON_ETCD);
    if (running >= limits.longAnswers)
      throw new ClusterError('Overloaded', `${running} snapshots are being sent already. Try again later.`);
    const wait = { ...waitOf(context), signal: context.req.raw.signal };
    let folder: string | undefined;
    running += 1;
    try {
      folder = makeFolder();
      const file = join(folder, 'snapshot');
      await cluster.saveSnapshot(file, wait).catch(explainStorageFailure);
      await send(file, context.env.outgoing, limits.idleMs);
      return RESPONSE_ALREADY_SENT;
    } finally {
      running -= 1;
      if (folder !== undefined) removeAll(folder);
    }
  });
}

function makeFolder(): string {
  try {
    return makeTemporaryFolder(tmpdir(), 'conclave-snapshot-');
  } catch (error) {
    const remedy = 'Start it with a writable folder in TMPDIR.';
    throw new ClusterError('StorageFailed', `The service cannot write to ${tmpdir()}: ${causeOf(error)}. ${remedy}`);
  }
}

/** The client would otherwise suspect its own disk. */
function explainStorageFailure(error: unknown): never {
  if (!(error instanceof ClusterError) || error.code !== 'StorageFailed') throw error;
  const message = `${error.message} The service first saves each backup in the folder that its TMPDIR names.`;
  throw new ClusterError(error.code, message, error.details);
}

async function send(file: string, outgoing: ServerResponse, idleMs: number): Promise<void> {
  const { size } = await stat(file);
  outgoing.writeHead(200, { 'Content-Type': 'application/octet-stream', 'Content-Length': size });
  outgoing.setTimeout(idleMs, () => outgoing.destroy());
  // A failure closes the connection, and the client then misses the announced bytes.
  await pipeline(createReadStream(file), outgoing).catch(() => undefined);
}
