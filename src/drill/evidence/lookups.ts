/** Describes an outage of the schema registry: the lookups that it refused, and what groups committed meanwhile. */
import { counted } from '../../base/text/words.ts';
import { naming, type Comparison, type Evidence } from './comparison.ts';

export function ofRegistryOutage({ run: { account, groups }, hit }: Comparison): Evidence[] {
  const { firstRefusedLookupAt: from, overAt } = hit;
  if (from === undefined) return [];
  const isDuring = (at: number): boolean => from <= at && at < (overAt ?? Infinity);
  const topic = account.topicLabel(hit.subject);
  const commits = [...groups.values()].flatMap(({ name, receipts }): Evidence[] => {
    const committed = [...receipts.values()].flatMap(({ message, committedAt }) =>
      message.topic === topic && isDuring(committedAt) ? message : [],
    );
    const text = `Group ${name} committed ${counted(committed.length, 'message')} of topic ${topic} while the registry refused lookups. ${naming(committed)}`;
    return committed.length === 0 ? [] : [{ kind: 'unproven', text, isAlwaysShown: true }];
  });
  const refused = (account.recording.lookups ?? []).filter(isDuring).length;
  const text = `The registry refused ${counted(refused, 'schema lookup')} with status 503.`;
  return [...commits, { kind: 'note', text, isAlwaysShown: commits.length > 0 }];
}
