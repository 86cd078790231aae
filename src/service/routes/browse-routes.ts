/** Pages of brokers, topics, partitions and groups, as the responding node has applied them. Works without a leader. */
import type { BrowsedTopic, BrowsePage, ConsumerGroup, GroupListing } from '../../index.ts';
import { readFlag, readInteger } from '../requests/body.ts';
import { invalid } from '../requests/error-response.ts';
import type { Parts } from '../parts.ts';
import type { Context, RouteTable } from '../requests/route-table.ts';
import { withDeletedLag, type DeletedLag } from '../results/deleted-lag.ts';

/** `index`: the page shows the metadata up to this entry of the log. */
export type ServedPage<Row> = BrowsePage<Row> & { index: number };

export interface TopicRow extends BrowsedTopic {
  /** As `cluster.countMessages()`. Null: it is not known. */
  messages: number | null;
  /** Differs from that of an earlier topic of the same name. Absent for topics from before there were ids. */
  id?: string;
}

export type GroupRow = Omit<ConsumerGroup, 'offsets' | 'partitions'> & DeletedLag;

interface Wanted {
  find?: string;
  topic?: string;
  onlyProblems?: boolean;
  offset?: number;
  limit?: number;
}

const LOCAL = { consistency: 'local', timeoutMs: 5_000 } as const;
/** The default page size, the same as in the store's pages. */
export const DEFAULT_ROWS = 50;
export const MAX_ROWS = 200;

export function addBrowseRoutes(app: RouteTable, parts: Parts): void {
  app.get('/v1/browse/:of', async (context) => {
    const of = context.req.param('of');
    const wanted = readWanted(context);
    if (of === 'groups') return context.json(await browseGroups(parts, wanted));
    const defaultMinIsr = Number(parts.served.cluster?.topicDefaults.settings['min.insync.replicas'] ?? 1);
    const { index, value } = await parts.store.query({ type: 'browse', of, ...wanted, defaultMinIsr }, LOCAL);
    const page = { index, ...(value as BrowsePage<BrowsedTopic>) };
    return context.json(of === 'topics' ? { ...page, rows: await withMessages(parts, page.rows) } : page);
  });
}

async function withMessages({ served: { cluster }, store }: Parts, rows: readonly BrowsedTopic[]): Promise<TopicRow[]> {
  const names = rows.map(({ name }) => name);
  const [counts, topics] = await Promise.all([
    cluster?.countMessages(names),
    Promise.all(names.map((name) => store.getTopic(name, LOCAL))),
  ]);
  return rows.map((row, index) => {
    const id = topics[index]?.id;
    return { ...row, ...(id === undefined ? {} : { id }), messages: counts?.[index] ?? null };
  });
}

/** Only the groups on the page are described, and only their lag is computed. */
async function browseGroups({ served, store }: Parts, wanted: Wanted): Promise<ServedPage<GroupRow>> {
  const { find = '', topic, onlyProblems = false, offset = 0, limit = DEFAULT_ROWS } = wanted;
  if (limit < 1 || limit > MAX_ROWS) throw invalid(`limit must be from 1 to ${MAX_ROWS}.`);
  const { index, value } = await store.query({ type: 'list_groups', ...(topic === undefined ? {} : { topic }) }, LOCAL);
  const found = (value as GroupListing[]).filter(
    ({ groupId, state }) =>
      groupId.toLowerCase().includes(find.toLowerCase()) &&
      !(onlyProblems && (state === 'Stable' || state === 'Empty')),
  );
  const groupIds = found.slice(offset, offset + limit).map(({ groupId }) => groupId);
  const groups = await withDeletedLag(served, await served.consumerGroups({ ...LOCAL, groupIds }));
  return { index, total: found.length, rows: groups.map(summaryOf) };
}

/** Leaves out the partitions, since a group may read thousands. */
export function summaryOf({ offsets: _offsets, partitions: _partitions, ...group }: ConsumerGroup): GroupRow {
  return group;
}

function readWanted(context: Context): Wanted {
  const wanted: Wanted = {};
  for (const name of ['find', 'topic'] as const) {
    const text = context.req.query(name);
    if (text !== undefined) wanted[name] = text;
  }
  for (const name of ['offset', 'limit'] as const) {
    const text = context.req.query(name);
    if (text !== undefined) wanted[name] = readInteger(text, name);
  }
  const onlyProblems = readFlag(context, 'onlyProblems');
  return onlyProblems === undefined ? wanted : { ...wanted, onlyProblems };
}
