/** Notices a method of a user's state machine that does not return, so that a timeout is not blamed on etcd. */
import { payloadAt } from '../consensus/raft/entries.js';
import { openEnvelope } from '../consensus/state-machine/envelope.js';
import { MachineRecord } from '../consensus/state-machine/machine-record.js';
import { DEFINED, type DefinedMachine } from '../consensus/state-machine/state-machine.js';
import type { NamedMachine } from '../cluster/machine-name.js';
import { clearTimeout, setTimeout } from '../time/real-time.js';
import type { EtcdAccess } from './etcd-access.js';
import { withEtcdKeys } from './migration/etcd-keys.js';
import { readBatchFrom } from './migration/state-in-etcd.js';

const INTERVAL_MS = 250;

export class MachineStall {
  readonly record = new MachineRecord();
  readonly #machine: NamedMachine;
  #progress = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(machine: NamedMachine) {
    this.#machine = machine;
    this.#sample();
  }

  /** Names a method that has been running since the last sample or longer. Null if there is none. */
  describe(command: string | null = null): string | null {
    const { runningMethod, runningIndex, progress } = this.record;
    if (runningMethod === null || progress !== this.#progress) return null;
    const what = command === null ? `${runningMethod}()` : `command "${command}"`;
    const where = runningMethod === 'apply' ? ` at log index ${runningIndex}` : '';
    return `The state machine's ${what} has not returned${where}. Check it for an endless loop or slow work.`;
  }

  /** Also names a definition's command. Its thread cannot respond, so the entry is read from etcd. */
  async describeWithCommand(access: EtcdAccess): Promise<string | null> {
    const { name, definition } = this.#machine;
    if (definition === null || this.record.runningMethod !== 'apply') return this.describe();
    const entry = await readCommand(access, name, this.record.runningIndex).catch(() => null);
    return this.describe(entry && (Reflect.get(definition(), DEFINED) as DefinedMachine).commandIn(entry));
  }

  close(): void {
    clearTimeout(this.#timer);
  }

  #sample(): void {
    this.#progress = this.record.progress;
    this.#timer = setTimeout(() => this.#sample(), INTERVAL_MS).unref();
  }
}

function readCommand(access: EtcdAccess, stateMachine: string, index: number): Promise<Uint8Array | null> {
  return withEtcdKeys(access, async (etcd) => {
    const batch = await readBatchFrom(etcd, index, stateMachine);
    return batch && (openEnvelope(payloadAt(batch, 0))?.command ?? null);
  });
}
