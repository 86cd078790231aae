/** Services of the journal and of the store, each with a connected client. */
import type { ClusterError, Cluster, ClusterOptions, RemoteCluster, RemoteOptions } from '../../src/index.ts';
import { connect } from '../../src/index.ts';
import { withCluster } from '../support/clusters.ts';
import { withService } from '../support/service/service.ts';
import { journal, journalMachine } from '../support/machines/journal-machine.ts';

export const PATIENT = { nodes: 1, proposalTimeoutMs: 60_000, brokerSessionTimeoutMs: 600_000 };
export const JOURNAL = { ...PATIENT, stateMachine: journalMachine };

export type ServiceSettings = Parameters<typeof withService>[1];

export interface Served {
  readonly cluster: Cluster;
  readonly url: string;
  readonly remote: RemoteCluster;
}

interface Settings {
  readonly cluster?: ClusterOptions;
  readonly service?: ServiceSettings;
  readonly remote?: RemoteOptions;
}

export function withJournal(settings: Settings, body: (served: Served) => Promise<void>): Promise<void> {
  return withCluster('a served journal', { ...JOURNAL, ...settings.cluster }, (cluster) =>
    withService(
      { name: journal.name, definition: journal, runner: cluster },
      settings.service ?? {},
      async ({ url }) => {
        await using remote = await connect(url, settings.remote);
        await body({ cluster, url, remote });
      },
    ),
  );
}

export function withStore(settings: Settings, body: (served: Served) => Promise<void>): Promise<void> {
  return withCluster('a served store', { ...PATIENT, ...settings.cluster }, (cluster) =>
    withService(cluster, settings.service ?? {}, async ({ url }) => {
      await using remote = await connect(url, settings.remote);
      await body({ cluster, url, remote });
    }),
  );
}

export async function failureOf(call: Promise<unknown>): Promise<ClusterError> {
  const outcome = await call.then(
    (value) => ({ value }),
    (error: unknown) => ({ error: error as ClusterError }),
  );
  if ('error' in outcome) return outcome.error;
  throw new Error(`The call has succeeded with ${JSON.stringify(outcome.value)}.`);
}

export const numbers = (count: number, first = 1): number[] => Array.from({ length: count }, (_, at) => first + at);
