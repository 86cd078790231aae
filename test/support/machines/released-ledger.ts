/** Runs `ledger-machine.ts` with the code of another commit. */
import fs from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Cluster, ClusterOptions, startCluster } from '../../../src/index.ts';
import { buildRelease } from '../project/releases.ts';
import { ledgerAt, type default as ledger } from './ledger-machine.ts';

/** `parameters`: those of `ledgerAt()`. */
export type StartLedger = (options: ClusterOptions, parameters: string) => Promise<Cluster>;

export async function loadReleasedLedger(commit: string): Promise<StartLedger> {
  const root = pathToFileURL(join(await buildRelease(commit), 'dist/'));
  const module = new URL('test/support/machines/ledger-machine.ts', root);
  // Before 1.3.0, the folder of the definitions had another name.
  const folder = fs.existsSync(new URL('src/definitions', root)) ? 'definitions' : 'typed';
  fs.mkdirSync(new URL('.', module), { recursive: true });
  const source = fs.readFileSync(ledgerAt(), 'utf8').replaceAll(".ts'", ".js'");
  fs.writeFileSync(module, source.replace('/src/definitions/', `/src/${folder}/`));
  const release = (await import(new URL('src/index.js', root).href)) as { startCluster: typeof startCluster };
  const { default: released } = (await import(module.href)) as { default: typeof ledger };
  return async (options, parameters) => {
    const cluster = await release.startCluster({ ...options, stateMachine: new URL(`?${parameters}`, module) });
    // Today's definition would encode its calls in today's format.
    const client = cluster.client.bind(cluster);
    return Object.assign(cluster, { client: (_: unknown, given?: object) => client(released, given) });
  };
}
