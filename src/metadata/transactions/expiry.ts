/** Forgets transactional ids that no producer has used for `transactional.id.expiration.ms`. */
import type { OperationResult } from '../operation-result.ts';
import type { ImageDraft, ReadableImage } from '../image.ts';
import type { InputReader } from '../input-reader.ts';
import type { OperationContext } from '../operation-handler.ts';
import { clusterSetting } from '../settings/cluster-settings.ts';
import { eachTransaction } from './transaction-image.ts';
import { isEnding } from './transaction.ts';
import { ageAt } from '../ages.ts';

export function expiredIds(image: ReadableImage, timestamp: number): string[] {
  const lifetimeMs = clusterSetting(image, 'transactional.id.expiration.ms');
  return Array.from(eachTransaction(image))
    .filter(
      (each) => each.state !== 'Ongoing' && !isEnding(each) && ageAt(image, each.modifiedAt, timestamp) > lifetimeMs,
    )
    .map(({ transactionalId }) => transactionalId);
}

/** Returns the number of removed ids. */
export function forgetExpiredIds(draft: ImageDraft, timestamp: number): number {
  const expired = expiredIds(draft, timestamp);
  for (const transactionalId of expired) draft.changedTransactions.set(transactionalId, null);
  return expired.length;
}

export function expireTransactionalIds(
  draft: ImageDraft,
  _: InputReader,
  { timestamp }: OperationContext,
): OperationResult {
  return { value: forgetExpiredIds(draft, timestamp) };
}
