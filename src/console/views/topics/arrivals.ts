/** Finds the messages that are written while a list is followed, whatever their timestamps. */
import { useEffect, useMemo, useState } from 'preact/hooks';
import type { PartitionOffsets } from '../../../index.ts';
import type { ServedMessage } from '../../../service/results/served-messages.ts';
import { read, type WithHeaders } from '../../api.ts';
import { inOrder, withArrivals, withoutDeleted } from '../../state/message-order.ts';
import type { MessageQuery } from '../../state/message-query.ts';

/** Keeps the URL short. Further partitions are read after the next response. */
const PARTITIONS_AT_ONCE = 200;

interface Known {
  /** The end offset of each partition, up to which arrivals have been read. */
  readonly ends: Map<number, number>;
  messages: ServedMessage[];
}

/**
 * Returns them newest first. Looks for more after each new `listed`, which is null while the list is loading.
 */
export function useArrivals(
  topicPath: string,
  { search, count, timeoutMs, isNewestPage }: MessageQuery,
  listed: WithHeaders<unknown> | null,
): ServedMessage[] {
  const known = useMemo((): Known => ({ ends: new Map(), messages: [] }), [topicPath, search]);
  const [, setVersion] = useState(0);
  const update = async (topicId: string, signal: AbortSignal): Promise<void> => {
    const found = await read<PartitionOffsets[]>(`${topicPath}/offsets?partial=true`, {}, signal);
    const offsets = found.map((each) => ({ ...each, end: each.lastStable ?? each.end }));
    const { ends } = known;
    // A partition is followed from its first known end, also if it had no leader before. A truncation lowers that end.
    for (const { partition, end } of offsets) ends.set(partition, Math.min(end, ends.get(partition) ?? end));
    const grown = offsets.filter(({ partition, end }) => end > (ends.get(partition) ?? 0)).slice(0, PARTITIONS_AT_ONCE);
    const after = [topicId, ...grown.map(({ partition }) => `${partition}-${ends.get(partition) ?? 0}`)].join('.');
    const path = `${topicPath}/messages${search}&after=${after}`;
    const arrived = grown.length === 0 ? [] : await read<ServedMessage[]>(path, { timeoutMs }, signal);
    for (const { partition, end } of grown) ends.set(partition, end);
    known.messages = withoutDeleted(withArrivals(inOrder(arrived, true), known.messages), offsets).slice(0, count);
    setVersion((version) => version + 1);
  };
  useEffect(() => {
    const request = new AbortController();
    // The list shows the failures of its own request, which has the same causes.
    if (listed !== null && isNewestPage)
      update(listed.headers.get('Conclave-Topic-Id') ?? '', request.signal).catch(() => undefined);
    return () => request.abort();
  }, [known, listed]);
  return known.messages;
}
