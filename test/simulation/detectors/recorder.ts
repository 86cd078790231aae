/**
 * A state machine that records every command that it executes, in order, so that a repeated execution is visible. Its
 * answers are plain data of every kind.
 */
import { canonicalJson } from '../../../src/consensus/state-machine/canonical-json.ts';
import { digestOf } from '../../../src/consensus/state-machine/digest.ts';
import type { ApplyContext, HostedStateMachine } from '../../../src/consensus/state-machine/state-machine.ts';

/** A command is its name, a zero, and any padding. */
const LONGEST_NAME = 40;

export function encodeCommand(name: string, paddingBytes = 0): Uint8Array {
  const text = new TextEncoder().encode(`${name}\0`);
  const bytes = new Uint8Array(text.length + paddingBytes);
  bytes.set(text);
  return bytes;
}

const answers: readonly ((count: number) => unknown)[] = [
  (count) => count,
  (count) => ({ count, nothing: undefined, list: [Number.NaN, -0, null] }),
  (count) => new Uint8Array([count & 0xff, 1]),
  (count) => [BigInt(count), String(count)],
];

export class Recorder implements HostedStateMachine {
  executed: string[] = [];
  /** The indexes at which each command was executed in this life. */
  readonly indexes = new Map<string, number>();

  begin(): void {
    // Changes take effect at once, even within a batch.
  }

  apply(command: Uint8Array, { index }: ApplyContext): unknown {
    const [name = ''] = new TextDecoder().decode(command.subarray(0, LONGEST_NAME)).split('\0');
    this.executed.push(name);
    this.indexes.set(name, index);
    const count = this.executed.length;
    return answers[count % answers.length]?.(count);
  }

  end(): void {
    // See `begin`.
  }

  query(): unknown {
    return this.executed.length;
  }

  capture(): { serialize(): Iterable<Uint8Array> } {
    const bytes = new TextEncoder().encode(canonicalJson(this.executed));
    return { serialize: () => [bytes] };
  }

  restore(snapshot: Uint8Array): void {
    this.executed = JSON.parse(new TextDecoder().decode(snapshot)) as string[];
  }

  dump(): unknown {
    return this.executed;
  }

  digest(): string {
    return digestOf([canonicalJson(this.executed)]);
  }
}
