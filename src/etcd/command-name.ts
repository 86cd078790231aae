/** Reads the name of a definition's command from the log in etcd, for a replica whose thread cannot respond. */
import { payloadAt } from '../consensus/raft/entries.ts';
import { openEnvelope } from '../consensus/state-machine/envelope.ts';
import { DEFINED, type DefinedMachine } from '../consensus/state-machine/state-machine.ts';
import type { NamedMachine } from '../cluster/machine-name.ts';
import type { EtcdAccess } from './etcd-access.ts';
import { withEtcdKeys } from './migration/etcd-keys.ts';
import { readBatchFrom } from './migration/state-in-etcd.ts';

/** Null for a state machine with bytes. */
export async function readCommandName(
  access: EtcdAccess,
  { name, definition }: NamedMachine,
  index: number,
): Promise<string | null> {
  if (definition === null) return null;
  const batch = await withEtcdKeys(access, (etcd) => readBatchFrom(etcd, index, name));
  const entry = batch && (openEnvelope(payloadAt(batch, 0))?.command ?? null);
  return entry && (Reflect.get(definition(), DEFINED) as DefinedMachine).commandIn(entry);
}
