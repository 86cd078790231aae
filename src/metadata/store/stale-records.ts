/**
 * Warns if a caller writes back a whole record that has changed since it was read. An update ignores the record's
 * epoch, so the old fields replace the newer ones. The epoch in the result shows that without a further read.
 */
import { warnOnce } from '../../base/errors/warn.js';
import type { BrokerInfo, PartitionInfo } from '../model.js';
import type { OperationResult } from '../operation-result.js';
import type { ResultForm } from '../../consensus/client/call.js';
import { BROKER_RECORDS, isReturnedField, PARTITION_RECORDS } from './returned-records.js';
import type { Write } from '../../consensus/client/write.js';

type Check = (written: unknown) => void;

const ADVICE =
  'That may have undone newer changes. Pass only the fields that you want to change, or also pass the record that you have read as the option expect.';

/** Returns `form` itself, unless the operation writes back a record. `data`: as the caller has passed it. */
export function withStaleRecordCheck(form: ResultForm<Write>, type: unknown, data: unknown): ResultForm<Write> {
  const check = checkOf(type, data as { readonly change: object });
  if (check === null) return form;
  return (index, result, write) => {
    const outcome = result as OperationResult;
    if (!('error' in outcome)) check(outcome.value);
    return form(index, result, write);
  };
}

function checkOf(type: unknown, data: { readonly change: object }): Check | null {
  try {
    if (type === 'update_broker') return checkOfBroker(data.change);
    return type === 'update_partition' ? checkOfPartition(data.change) : null;
  } catch {
    // A malformed change, or a getter that throws. A warning must not fail the write.
    return null;
  }
}

function checkOfBroker(change: Partial<BrokerInfo>): Check | null {
  const { id, brokerEpoch } = change;
  if (typeof brokerEpoch !== 'number' || !isReturnedField('brokerEpoch', change, BROKER_RECORDS)) return null;
  return (written) => {
    const now = written as BrokerInfo;
    // The record of another broker is a template, whose epoch says nothing about this one.
    if (now.id !== id || now.brokerEpoch === brokerEpoch) return;
    warnOnce(
      `updateBroker() wrote back a stale record of broker ${id}: its brokerEpoch was ${brokerEpoch}, and is now ${now.brokerEpoch}. ${ADVICE}`,
      'stale broker',
    );
  };
}

function checkOfPartition(change: Partial<PartitionInfo>): Check | null {
  const { topic, partition, partitionEpoch } = change;
  if (typeof partitionEpoch !== 'number' || !isReturnedField('partitionEpoch', change, PARTITION_RECORDS)) return null;
  return (written) => {
    const now = written as PartitionInfo;
    // The write itself raises the epoch by one.
    if (now.topic !== topic || now.partition !== partition || now.partitionEpoch <= partitionEpoch + 1) return;
    warnOnce(
      `updatePartition() wrote back a stale record of partition ${topic}:${partition}: its partitionEpoch was ${partitionEpoch}, and is now ${now.partitionEpoch}. ${ADVICE}`,
      'stale partition',
    );
  };
}
