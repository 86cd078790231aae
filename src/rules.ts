/**
 * The versions of the rules by which operations change the metadata, like Kafka's `metadata.version`. The log is
 * replayed at each start, and on etcd by several processes. So an entry must always be applied under the rules that
 * were in force when it was first applied. To change a rule, add a sentence to this list and check for the new version
 * where the rule is applied:
 *
 *     if (draft.rules >= 2) …
 *
 * The same holds for new operations and new members of operations: under earlier versions, such operations are answered
 * with `UnknownOperation`, and such members are ignored. The wording of errors is not a rule, and may change at any
 * time.
 */
import { ClusterError } from './errors.js';

/** What each version changed. The position in the list is the version's number. */
const VERSIONS = [
  'The rules before there were versions.',
  'A broker that is shutting down can be registered by its next incarnation at once.',
  'A new topic has an id.',
  'Consumer groups have static members, and members that bring their own id.',
  'A broker names its logs, so that one that has lost them leaves the ISRs; a leader names the epochs of its ISR.',
  'Offsets keep a leader epoch and can be deleted, leader epochs fit into 32 bits, and a recovery repeats none.',
  'Settings, replication factors, placement, unregistered brokers and offset commits follow Kafka 4.4.',
  'A topic can be created with the leader and the ISR of each partition; a report of an ISR has no epochs too many.',
  'Producers have transactions, and a consumer group can follow the consumer protocol of KIP-848.',
  'Brokers and clients have settings that change at run time, and groups with members change their protocol.',
  'A leader can name its successor, offsets may be negative, and a reset is one operation, after which members rejoin.',
  'Topics, settings, groups and transactions follow Kafka 4.4 in the cases that the comparison with it has found.',
] as const;

export const NEWEST_RULES = VERSIONS.length - 1;

/** What has changed since one version, up to the newest. */
export function rulesSince(version: number): string[] {
  return VERSIONS.slice(version + 1);
}

/** Throws `UnsupportedVersion` for newer rules. `where`: what was written under these rules. */
export function demandKnownRules(version: number, where: string): void {
  if (version <= NEWEST_RULES) return;
  const known = `this program knows versions up to ${NEWEST_RULES}`;
  throw new ClusterError(
    'UnsupportedVersion',
    `${where} needs version ${version} of the metadata rules, and ${known}; use a newer version of Conclave`,
    { version, newestKnown: NEWEST_RULES },
  );
}
