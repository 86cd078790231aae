/**
 * Encodes a metadata operation as the bytes that are sent, stored and applied. An operation that every state would
 * refuse is refused here, so that it never reaches the log.
 */
import { crc32 } from 'node:zlib';
import { invalid, toClusterError, type ErrorValue } from '../../base/errors/errors.ts';
import { isObject } from '../../base/input/objects.ts';
import { MAX_PLACEMENT_SEED } from '../limits.ts';
import { operationToText, type PlainOperation } from '../operation-codec.ts';
import type { OperationType } from '../operations.ts';
import { drawInteger, type Random } from '../../base/random/random.ts';
import { Date } from '../../base/time/real-time.ts';
import { tooLarge } from '../../consensus/client/outcomes.ts';
import { clientLimits } from '../../consensus/client/limits.ts';
import { misplaced } from '../../consensus/client/misplaced-argument.ts';
import type { EncodedCommand } from '../../consensus/client/write.ts';

/** The operations that place replicas, which depends on a seed. */
const PLACING: ReadonlySet<unknown> = new Set<OperationType>(['create_topic', 'create_topics', 'add_partitions']);
/** It only records that every log has the transaction's marker. The producer has its response by then. */
const DEFERRABLE: OperationType = 'complete_transaction';

export interface Encoding {
  /** Draws the seed of a placement if the caller gave none. */
  readonly random: Random;
  /**
   * The check from `metadata/apply.ts`. Null in brokers, which get the same refusals from the log: the check would make
   * each of them load and run the code of all operations.
   */
  readonly refuseMalformed: ((operation: unknown) => ErrorValue | null) | null;
}

/** `operation`: a plain copy of the caller's argument. Throws the error that the operation would cause in any state. */
export function encodeOperation(operation: PlainOperation, { random, refuseMalformed }: Encoding): EncodedCommand {
  if (typeof operation.type !== 'string') throw invalid('The operation type must be a string.');
  const refusal = refuseMalformed?.(operation) ?? null;
  if (refusal?.code === 'InvalidArgument' && !isObject(operation.data)) throw misplaced(refusal.message);
  if (refusal !== null) throw toClusterError(refusal);
  const { timestamp = Date.now() } = operation;
  const seeded = withPlacementSeed(operation, random);
  const bytes = Buffer.from(operationToText(seeded, timestamp));
  if (bytes.length > clientLimits.maxOperationBytes) throw tooLarge();
  // Generated values do not count, since a repetition of the call must have the same fingerprint.
  const unseeded = seeded === operation ? bytes : Buffer.from(operationToText(operation, timestamp));
  const isTimeGiven = operation.timestamp !== undefined;
  const given = isTimeGiven ? unseeded : unseeded.subarray(0, unseeded.length - String(timestamp).length - 1);
  return { bytes, fingerprint: crc32(given), isDeferrable: operation.type === DEFERRABLE };
}

function withPlacementSeed(operation: PlainOperation, random: Random): PlainOperation {
  if (operation.placementSeed !== undefined || !PLACING.has(operation.type)) return operation;
  return Object.assign({}, operation, { placementSeed: drawPlacementSeed(random) });
}

export function drawPlacementSeed(random: Random): number {
  return drawInteger(random, 0, MAX_PLACEMENT_SEED + 1);
}
