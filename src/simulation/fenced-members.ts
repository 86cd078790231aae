/** Checks that a consumer that was fenced or has left its group commits no offsets until it joins again. */
import type { OperationResult } from '../metadata/operation-result.ts';
import { LEAVES } from '../metadata/groups/consumer/consumer-input.ts';
import type { GroupOperationData } from '../metadata/groups/operations.ts';
import { decodeOperation } from '../metadata/operation-codec.ts';
import { demand } from './checks/violation.ts';

type Operation = {
  readonly [Type in keyof GroupOperationData]: { readonly type: Type; readonly data: GroupOperationData[Type] };
}[keyof GroupOperationData];

export class FencedMembers {
  readonly #gone = new Set<string>();
  /** The members that have committed since the last check, and whether they were gone. */
  readonly #commits: { readonly name: string; readonly isGone: boolean }[] = [];

  /** `command` is an operation of the log that was just applied, and `result` its result. */
  follow(command: Uint8Array, result: OperationResult): void {
    if ('error' in result) return;
    const operation = decodeOperation(command) as Operation;
    if (operation.type === 'fence_consumers') {
      for (const memberId of result.value as readonly string[]) this.#gone.add(nameOf({ ...operation.data, memberId }));
    } else if (operation.type === 'consumer_group_heartbeat') {
      const { data } = operation;
      if (data.memberEpoch === LEAVES) this.#gone.add(nameOf(data));
      else this.#gone.delete(nameOf(data));
    } else if (operation.type === 'commit_offsets') {
      const name = nameOf(operation.data);
      this.#commits.push({ name, isGone: this.#gone.has(name) });
    }
  }

  check(): void {
    for (const { name, isGone } of this.#commits.splice(0)) {
      demand(!isGone, 'fenced member commits nothing', () => `${name} has left, and commits offsets`);
    }
  }

  /** Called when a snapshot has replaced the state. */
  forget(): void {
    this.#gone.clear();
  }
}

function nameOf({ groupId, memberId = '' }: { readonly groupId: string; readonly memberId?: string }): string {
  return `member ${memberId} of group ${groupId}`;
}
