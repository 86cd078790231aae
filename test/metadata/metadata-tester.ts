/**
 * A metadata machine with the newest rules, and shortcuts to apply operations and to query, for the tests of this
 * folder.
 */
import * as assert from 'uvu/assert';
import type { OperationResult } from '../../src/metadata/operation-result.ts';
import type { MetadataMachine } from '../../src/metadata/metadata-state-machine.ts';
import type { OperationData, OperationType } from '../../src/metadata/operations.ts';
import { NotYet } from '../../src/consensus/state-machine/state-machine.ts';
import { createNewestMachine } from './newest-machine.ts';
import type { QueryMembers, QueryType, QueryValue } from '../../src/metadata/queries/queries.ts';
import { findViolations } from './violations.ts';

const encoder = new TextEncoder();

export function encodeJson(value: unknown): Uint8Array {
  return encoder.encode(JSON.stringify(value));
}

export interface MetadataTester {
  readonly machine: MetadataMachine;
  /** The index of the last applied log entry. The first is 1, whether it was accepted or not. */
  readonly index: number;
  /** Applies any value as a batch of one at the next index. The image must satisfy the invariants afterwards. */
  applyAny(operation: unknown): OperationResult;
  apply<Type extends OperationType>(type: Type, data: OperationData[Type], timestamp?: number): OperationResult;
  /** The operation must be accepted. */
  accept<Type extends OperationType>(type: Type, data: OperationData[Type], timestamp?: number): unknown;
  /** The operation must be rejected, and change nothing. Returns the error code. */
  reject<Type extends OperationType>(type: Type, data: OperationData[Type], timestamp?: number): string;
  ask<Type extends QueryType>(type: Type, members: QueryMembers[Type]): QueryValue[Type];
}

export const TIME = 1_000;

export function createTester(brokers = 0, rules?: number): MetadataTester {
  const machine = createNewestMachine(rules);
  let index = 0;
  const applyAny = (operation: unknown): OperationResult => {
    index += 1;
    machine.begin();
    const answer = machine.apply(encodeJson(operation), { index });
    machine.end();
    assert.equal(findViolations(machine.image(), machine.indexes()), []);
    return answer;
  };
  const tester: MetadataTester = {
    machine,
    get index() {
      return index;
    },
    applyAny,
    apply: (type, data, timestamp = TIME) => applyAny({ type, data, timestamp }),
    accept(type, data, timestamp) {
      const answer = tester.apply(type, data, timestamp);
      if ('error' in answer) throw new Error(`${type} was rejected: ${answer.error.message}`);
      return answer.value;
    },
    reject(type, data, timestamp) {
      const before = machine.image();
      const answer = tester.apply(type, data, timestamp);
      if (!('error' in answer)) throw new Error(`${type} was accepted: ${JSON.stringify(data)}`);
      assert.is(machine.image(), before, 'a rejected operation leaves the image as it is');
      return answer.error.code;
    },
    ask<Type extends QueryType>(type: Type, members: QueryMembers[Type]) {
      const answer = machine.query({ type, ...members });
      if (answer instanceof NotYet) throw new Error(`${type} has no answer yet`);
      if ('error' in answer) throw new Error(`${type} was rejected: ${answer.error.message}`);
      return answer.value as QueryValue[Type];
    },
  };
  for (let id = 1; id <= brokers; id += 1) tester.accept('register_broker', { id, addr: `broker-${id}:9092` });
  return tester;
}
