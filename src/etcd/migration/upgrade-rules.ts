/**
 * Puts the newest rules in force on a prefix of etcd. Its processes never do so by themselves, since older programs
 * could not follow. From one entry in the log on, all processes apply operations by these rules.
 */
import { randomUUID } from 'node:crypto';
import { must } from '../../base/errors/assert.ts';
import { packPayloads } from '../../consensus/raft/entries.ts';
import { sealRules } from '../../consensus/state-machine/envelope.ts';
import { RULES_WITH_TIMES } from '../../base/versions/envelope-rules.ts';
import { ClusterError, invalid } from '../../base/errors/errors.ts';
import { NEWEST_RULES, rulesSince } from '../../base/versions/rules.ts';
import { resolveAccess } from '../connect-options.ts';
import type { EtcdAccess } from '../etcd-access.ts';
import { get, put, unconditional } from '../log/kv.ts';
import { decodeHead, encodeBatch, encodeHead, headAfter, keys, logKey, type Head } from '../log/layout.ts';
import { withEtcdKeys, type EtcdKeys } from './etcd-keys.ts';
import type { EtcdPlace } from './migrate.ts';
import { METADATA, readStateInEtcd } from './state-in-etcd.ts';

/** The number of attempts. Each append by another process moves the end of the log, and causes another one. */
const ATTEMPTS = 1_000;

export interface UpgradeReport {
  /** The versions of the rules before and after. If they are equal, there was nothing to do. */
  from: number;
  to: number;
  /** One sentence for each version in between. */
  changes: string[];
}

/**
 * Activates the newest metadata rules on an etcd prefix. Older programs that use the prefix stop with `CorruptLog`, and
 * cannot use it again. Rejects with `InvalidArgument` if there is no log, since a new one begins with the newest rules
 * anyway, with `UnsupportedVersion` if the rules are newer than this program, and with `CorruptLog` and `NoLeader`.
 */
export async function upgradeRules(location: EtcdPlace): Promise<UpgradeReport> {
  return withEtcdKeys(resolveAccess(location), async (etcd) => {
    const { head, machine } = await readStateInEtcd(etcd, METADATA);
    const { rules } = machine.image();
    if (rules < NEWEST_RULES) await appendRules(etcd, head, NEWEST_RULES);
    return { from: rules, to: NEWEST_RULES, changes: rulesSince(rules) };
  });
}

/** Lets the envelopes of a state machine with bytes have a time. Earlier releases stop at this entry. */
export function upgradeEnvelopes(access: EtcdAccess, stateMachine: string): Promise<void> {
  return withEtcdKeys(access, async (etcd) => {
    const { found } = await etcd.txn(unconditional(get(keys.head)));
    await appendRules(etcd, decodeHead(found[0], stateMachine), RULES_WITH_TIMES, stateMachine);
  });
}

async function appendRules(etcd: EtcdKeys, end: Head, rules: number, stateMachine?: string): Promise<void> {
  const writer = `upgrade ${randomUUID()}`;
  const entry = packPayloads([sealRules(rules)]);
  let head = end;
  for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
    const { index, term, batch: previous } = head;
    if (index === 0) {
      const advice = 'A store that connects there creates one with the newest rules.';
      throw invalid(`No log exists under the prefix ${etcd.prefix}. ${advice}`);
    }
    const location = { firstIndex: index + 1, term, previous, writer, batch: `${writer}/${attempt}` };
    const batch = { ...entry, ...location, changesRules: true };
    const next = must(encodeHead(headAfter(batch), stateMachine), 'a batch has entries');
    const { succeeded, found } = await etcd.txn({
      compare: [{ key: keys.head, value: encodeHead(head, stateMachine) }],
      then: [put(keys.head, next), put(logKey(batch.firstIndex), encodeBatch(batch, stateMachine))],
      else: [get(keys.head)],
    });
    head = decodeHead(found[0], stateMachine);
    // The transaction may have been performed, and its response lost.
    if (succeeded || head.batch === batch.batch) return;
  }
  throw new ClusterError('Timeout', 'Other processes kept writing to the log in etcd. Try again.');
}
