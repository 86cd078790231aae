/** Finds out whether this process on etcd lacks the version in force. Its refusals are then not the caller's fault. */
import { uncounted } from '../../consensus/client/uncounted.ts';
import { formatOf } from '../../definitions/calls/methods.ts';
import type { Description } from '../../definitions/format.ts';
import type { Served } from '../served.ts';

/**
 * The returned function never rejects. Call it before the call is sent, so that an upgrade in between does not hide the
 * cause of a refusal. It resolves with the description of the version in force if the process lacks it, or with null.
 */
export function createMissingVersionCheck({ replica, machine }: Served): () => Promise<Description | null> {
  const definition = machine?.definition ?? null;
  // An upgrade to a version that a process lacks ends it, so one that has the version in force need not ask again.
  let mayLack = (definition?.version ?? 1) > 1;
  return async () => {
    if (!mayLack || replica === null || definition === null) return null;
    const format = formatOf(definition);
    const request = format.encodeCall(format.BuiltInQuery.describe, []);
    const description = (await replica
      .query(request, uncounted({ consistency: 'local' }))
      .catch(() => null)) as Description | null;
    if (description === null || description.limitedBy === 'missingPrevious') return description;
    mayLack = false;
    return null;
  };
}
