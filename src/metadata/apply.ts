/**
 * Applies one log operation to a draft of the image. Total and deterministic: any bytes produce a result, and an error
 * changes nothing. The time comes from the operation's timestamp, or else is the latest time in the image. The
 * placement seed also comes from the operation, and defaults to 0. The index comes from the log.
 */
import { assert } from '../base/errors/assert.ts';
import type { ErrorValue } from '../base/errors/errors.ts';
import { addPartitions } from './partitions/add-partitions.ts';
import { malformed, rejected, type OperationResult } from './operation-result.ts';
import {
  beginControlledShutdown,
  fenceBroker,
  recordHeartbeats,
  unfenceBroker,
  registerBroker,
  unregisterBroker,
  updateBroker,
} from './broker-operations.ts';
import { advanceOffsets, clearMetadata } from './clear.ts';
import { conditionalWrite } from './conditional-write.ts';
import { electLeaders } from './partitions/election-operations.ts';
import { GROUP_HANDLERS } from './groups/group-handlers.ts';
import { copyOfDraft, draftOf } from './image-draft.ts';
import { emptyImage, type Image, type ImageDraft } from './image.ts';
import { InputReader } from './input-reader.ts';
import { alterIsr } from './partitions/isr-operations.ts';
import { MAX_PLACEMENT_SEED } from './limits.ts';
import { decodeOperation } from './operation-codec.ts';
import type { OperationContext, OperationHandler } from './operation-handler.ts';
import { OPERATION_RULES } from './operation-rules.ts';
import type { OperationType } from './operations.ts';
import {
  createPartition,
  createPartitions,
  updateIsr,
  updateLeader,
  updatePartition,
  updateReplicas,
} from './partitions/partition-operations.ts';
import { alterReassignments } from './partitions/reassignment-operations.ts';
import { beginAfterRecovery, uniqueIndex } from './recovery.ts';
import { indexesOf, type Indexes } from './indexes.ts';
import { followReplicas } from './partitions/follow-replicas.ts';
import { resetMetadata } from './reset.ts';
import { alterSettings, clearSettings } from './settings/settings-operations.ts';
import { alterTopicConfigs, updateTopic } from './settings/topic-config-operations.ts';
import { createTopic, createTopics, deleteTopic } from './topic-operations.ts';
import { TRANSACTION_HANDLERS } from './transactions/transaction-handlers.ts';
import { has, NEWEST_RULES, RULES } from '../base/versions/rules.ts';
import { noteGroups, reserveRecords } from './offsets-topic/state-operations.ts';
import { ageMessages, ageMetadata, bindingOlderAges } from './age-operations.ts';
import { WIDEST_SETTINGS } from './settings/cluster-settings.ts';
import { alterShareOffsets, writeShareState } from './groups/share/share-state.ts';

const HANDLERS: Readonly<Record<OperationType, OperationHandler>> = {
  register_broker: bindingOlderAges(registerBroker),
  unregister_broker: unregisterBroker,
  update_broker: updateBroker,
  fence_broker: fenceBroker,
  unfence_broker: unfenceBroker,
  begin_controlled_shutdown: beginControlledShutdown,
  record_heartbeats: recordHeartbeats,
  create_topic: createTopic,
  create_topics: orValidateOnly(createTopics),
  delete_topic: deleteTopic,
  update_topic: updateTopic,
  alter_topic_configs: orValidateOnly(alterTopicConfigs),
  create_partition: createPartition,
  batch_create_partitions: createPartitions,
  update_partition: updatePartition,
  update_leader: updateLeader,
  update_isr: updateIsr,
  update_replica_list: updateReplicas,
  add_partitions: addPartitions,
  alter_isr: alterIsr,
  elect_leaders: electLeaders,
  alter_reassignments: alterReassignments,
  begin_after_recovery: beginAfterRecovery,
  alter_settings: alterSettings,
  clear_settings: clearSettings,
  reset_metadata: resetMetadata,
  clear_metadata: clearMetadata,
  advance_offsets: advanceOffsets,
  write_share_state: writeShareState,
  alter_share_offsets: alterShareOffsets,
  age_metadata: ageMetadata,
  age_messages: ageMessages,
  reserve_records: reserveRecords,
  conditional_write: (draft, input, context) => conditionalWrite(draft, input, context, HANDLERS),
  ...GROUP_HANDLERS,
  ...TRANSACTION_HANDLERS,
};
export const OPERATION_TYPES = Object.keys(HANDLERS) as OperationType[];
const OPERATIONS: ReadonlyMap<string, { readonly handler: OperationHandler; readonly since: number }> = new Map(
  OPERATION_TYPES.map((type) => [type, { handler: HANDLERS[type], since: RULES[OPERATION_RULES[type]] }]),
);

const MAX_SHOWN_TYPE = 40;

/** The part of the context that comes from the log, not from the operation. */
type LogEntry = Pick<OperationContext, 'index' | 'indexes'>;

/** The draft's `changes` must be empty. Afterwards they are those of this operation. */
export function applyCommand(draft: ImageDraft, command: Uint8Array, entry: LogEntry): OperationResult {
  if (draft.groupsWithPendingOffsets.length > 0) draft.groupsWithPendingOffsets = [];
  return applyOperation(draft, decodeOperation(command), entry);
}

/** `given` is untrusted JSON data. */
function applyOperation(draft: ImageDraft, given: unknown, entry: LogEntry): OperationResult {
  const operation = new InputReader(given, 'operation.');
  const type = operation.text('type', 'a string', () => true);
  const timestamp = operation.has('timestamp')
    ? operation.integer('timestamp', 0, Number.MAX_SAFE_INTEGER)
    : draft.lastModified;
  const placementSeed = operation.has('placementSeed') ? operation.integer('placementSeed', 0, MAX_PLACEMENT_SEED) : 0;
  if (operation.problem !== undefined) return malformed(operation.problem);
  const known = OPERATIONS.get(type);
  if (known === undefined) return rejected('UnknownOperation', `Unknown operation "${type.slice(0, MAX_SHOWN_TYPE)}".`);
  if (draft.rules < known.since) return needsNewerRules(type, known.since, draft.rules);
  // Built field by field, since this runs for every operation and an object from a spread is much slower to copy.
  const { index, indexes } = entry;
  const context = { index: uniqueIndex(draft, index), timestamp, placementSeed, indexes };
  const input = new InputReader(operation.value('data'), '', { problem: undefined, rules: draft.rules });
  const result = known.handler(draft, input, context);
  if (draft.changes.length > 0) {
    assert('value' in result, `a refused ${type} changes nothing`);
    if (has(draft.rules, 'kafkaReplicationFactors')) followReplicas(draft, timestamp);
    noteGroups(draft);
    draft.version += 1;
    draft.lastModified = Math.max(draft.lastModified, timestamp);
  }
  return result;
}

function needsNewerRules(type: string, needed: number, present: number): OperationResult {
  return rejected(
    'UnknownOperation',
    `The operation "${type}" needs version ${needed} of the metadata rules, but version ${present} is in force. Activate the newest rules with conclave upgrade.`,
  );
}

/** For operations that can be tried out: with `validateOnly` they work on a copy, which is discarded. */
function orValidateOnly(handler: OperationHandler): OperationHandler {
  return (draft, input, context) => {
    // A malformed flag counts as false. The handler then reports the malformed input before it changes anything.
    const isAsked = input.flag('validateOnly');
    return handler(isAsked ? copyOfDraft(draft) : draft, input, context);
  };
}

/** The index for an operation that is only validated and never logged. */
const NO_INDEX = 0;

/** Returns the result that an operation would have, without changing the state. `operation` is untrusted JSON data. */
export function dryRun(image: Image, indexes: Indexes, operation: unknown): OperationResult {
  return applyOperation(draftOf(image), operation, { index: NO_INDEX, indexes });
}

/** An empty image with the newest rules and the widest limits, since the real log may already allow both. */
const nothing = { ...emptyImage(), rules: NEWEST_RULES, settings: WIDEST_SETTINGS };
const noIndexes = indexesOf(nothing);
/** A reusable draft: an empty image refuses most operations, which leaves the draft unchanged. */
let unusedDraft: ImageDraft | null = null;

/**
 * Whether an operation is malformed, and would be refused in every state, so that it need not enter the log. Runs the
 * same code that applies operations, on an empty image. `operation` is plain JSON data. Null: some state may accept it.
 */
export function refuseMalformed(operation: unknown): ErrorValue | null {
  const draft = unusedDraft ?? draftOf(nothing);
  unusedDraft = null;
  const result = applyOperation(draft, operation, { index: NO_INDEX, indexes: noIndexes });
  if (!('error' in result)) return null;
  unusedDraft = draft;
  const { code } = result.error;
  return code === 'InvalidArgument' || code === 'UnknownOperation' ? result.error : null;
}
