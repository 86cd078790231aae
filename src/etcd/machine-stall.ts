/** Names a method of a user's state machine that does not return, so that a timeout is not blamed on etcd. */
import { payloadAt } from '../consensus/raft/entries.js';
import { openEnvelope } from '../consensus/state-machine/envelope.js';
import { DEFINED, type DefinedMachine } from '../consensus/state-machine/state-machine.js';
import type { NamedMachine } from '../cluster/machine-name.js';
import type { StallDetector } from '../consensus/state-machine/stall-detector.js';
import type { EtcdAccess } from './etcd-access.js';
import { withEtcdKeys } from './migration/etcd-keys.js';
import { readBatchFrom } from './migration/state-in-etcd.js';

/** Null if no method is stalled. */
export function describeStall({ method, record }: StallDetector, command: string | null = null): string | null {
  if (method === null) return null;
  const what = command === null ? `${method}()` : `command "${command}"`;
  const where = method === 'apply' ? ` at log index ${record.runningIndex}` : '';
  return `The state machine's ${what} has not returned${where}. Check it for an endless loop or slow work.`;
}

/** Also names a definition's command. Its thread cannot respond, so the entry is read from etcd. */
export async function describeStalledCommand(
  stall: StallDetector,
  { name, definition }: NamedMachine,
  access: EtcdAccess,
): Promise<string | null> {
  if (definition === null || stall.record.runningMethod !== 'apply') return describeStall(stall);
  const entry = await readCommand(access, name, stall.record.runningIndex).catch(() => null);
  return describeStall(stall, entry && (Reflect.get(definition(), DEFINED) as DefinedMachine).commandIn(entry));
}

function readCommand(access: EtcdAccess, stateMachine: string, index: number): Promise<Uint8Array | null> {
  return withEtcdKeys(access, async (etcd) => {
    const batch = await readBatchFrom(etcd, index, stateMachine);
    return batch && (openEnvelope(payloadAt(batch, 0))?.command ?? null);
  });
}
