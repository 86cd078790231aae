/** Replays the source of a migration, and refuses a state that must not be copied. It runs in the actor `migration`. */
import { invalid } from '../../base/errors/errors.ts';
import type { Warn } from '../../consensus/state-machine/state-machine.ts';
import { blameMachine, refuseDivergedCopy } from '../../offline/replay-problems.ts';
import type { ReplayConfig } from '../../offline/replay-thread.ts';
import { readStoredState, type OwnMachine } from '../../offline/stored-state.ts';
import type { EtcdAccess } from '../etcd-access.ts';
import { encodeState, type EncodedState } from './encoded-state.ts';
import { withEtcdKeys } from './etcd-keys.ts';
import { METADATA, readStateInEtcd } from './state-in-etcd.ts';

export interface SourceConfig extends ReplayConfig {
  /** A data folder, or a prefix on etcd. */
  readonly source: string | EtcdAccess;
}

export interface SourceState extends EncodedState {
  /** A process that was still using the prefix. */
  readonly controller: string | null;
}

type CreateOwn = (() => Promise<OwnMachine>) | null;

export function readSource(
  { source, stateMachine }: SourceConfig,
  createOwn: CreateOwn,
  warn: Warn,
): Promise<SourceState> {
  const reading =
    typeof source === 'string'
      ? readFolder(source, createOwn, warn)
      : readPrefix(source, createOwn, stateMachine?.name);
  return reading.catch(blameMachine);
}

async function readFolder(dataDir: string, createOwn: CreateOwn, warn: Warn): Promise<SourceState> {
  const { state, doubt } = await readStoredState(dataDir, { own: (await createOwn?.()) ?? null, warn });
  if (doubt !== undefined)
    throw invalid(`Nothing was written, since the state is doubtful. ${doubt}`, { reason: 'doubtfulBackup' });
  if (state.appliedIndex === 0) throw invalid(`${dataDir} contains no entries yet.`);
  return { ...encodeState(state, createOwn === null), controller: null };
}

function readPrefix(access: EtcdAccess, createOwn: CreateOwn, name: string | undefined): Promise<SourceState> {
  const machines =
    createOwn === null || name === undefined ? METADATA : { name, create: async () => (await createOwn()).machine };
  return withEtcdKeys(access, async (etcd) => {
    const { head, controller, state, divergence } = await readStateInEtcd(etcd, machines);
    if (head.index === 0) throw invalid(`No log exists under the prefix ${etcd.prefix}.`);
    if (divergence !== null) throw refuseDivergedCopy(divergence);
    return { ...encodeState(state, createOwn === null), controller };
  });
}
