/**
 * Keeps prefixes apart. The keys of `/shop/calls/` lie in a folder of `/shop/`, so a new prefix is refused if it would
 * overlap another's keys. Earlier releases allowed that, so a log also reads and deletes only keys of its own form.
 */
import { get, unconditional, type KeyValue, type Txn, type TxnResult } from './kv.ts';
import { afterAll, afterKey, keys } from './layout.ts';
import type { Outbox } from './outbox.ts';

const WRITER = '[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}';
const NUMBER = '\\d{16}';
/** The form of the keys in each folder. */
const FOLDERS: Readonly<Record<string, RegExp>> = {
  [keys.answers]: new RegExp(`^${WRITER}$`),
  [keys.calls]: new RegExp(`^${WRITER}/${NUMBER}$`),
  [keys.log]: new RegExp(`^${NUMBER}$`),
  [keys.hashes]: new RegExp(`^${NUMBER}(-migration)?$`),
  [keys.chunks]: new RegExp(`^${NUMBER}/[^/]+/${NUMBER}$`),
};
/** etcd allows 128 operations in a transaction. */
const KEYS_PER_DELETION = 100;

export interface OverlapCheck {
  readonly txn: Txn;
  /** The reason to refuse the prefix, or null. */
  readonly refusal: (result: TxnResult) => string | null;
}

/** Whether a key in one of the folders belongs to this log. */
export function isOwnKey({ key }: Pick<KeyValue, 'key'>): boolean {
  const folder = folderOf(key);
  return FOLDERS[folder]?.test(key.slice(folder.length)) === true;
}

/** The checks of a prefix that has no log yet. Skip one that etcd refuses, since a user may see only its own prefix. */
export function overlapChecks(prefix: string): OverlapCheck[] {
  const checks = [checkOwnFolders(prefix)];
  for (let end = prefix.indexOf('/') + 1; end > 0; end = prefix.indexOf('/', end) + 1) {
    if (Object.hasOwn(FOLDERS, folderOf(prefix.slice(end))))
      checks.push(checkOuterPrefix(prefix, prefix.slice(0, end)));
  }
  return checks;
}

/** A log that began there would have an empty state, and would keep the import from being repeated. */
export function checkNoImport(prefix: string): OverlapCheck {
  return {
    txn: unconditional(get(keys.import, { keysOnly: true })),
    refusal: ({ found }) =>
      found.flat().length === 0
        ? null
        : `The etcd prefix ${prefix} has the keys of an unfinished restore, so a start would have an empty state. ` +
          `If that conclave migrate no longer runs, repeat it. To start without the data, delete the key ${prefix}${keys.import}.`,
  };
}

function checkOwnFolders(prefix: string): OverlapCheck {
  const reads = Object.keys(FOLDERS).map((folder) => get(folder, { to: afterAll(folder), limit: 1, keysOnly: true }));
  return {
    txn: unconditional(...reads),
    refusal({ found }) {
      const foreign = found.flat().find((stored) => !isOwnKey(stored))?.key;
      if (foreign === undefined) return null;
      return `The etcd prefix ${prefix} needs the keys below ${prefix}${folderOf(foreign)}, but ${prefix}${foreign} belongs to something else. Use another prefix.`;
    },
  };
}

function checkOuterPrefix(prefix: string, outer: string): OverlapCheck {
  return {
    txn: { ...unconditional(get(keys.head, { keysOnly: true })), prefix: outer },
    refusal: ({ found }) =>
      found.flat().length === 0
        ? null
        : `The etcd prefix ${prefix} lies among the keys of the log at ${outer}. Use another prefix.`,
  };
}

/** Deletes this log's keys in a folder. It only frees space, so a failure is ignored. */
export function deleteOwnKeys(outbox: Outbox, folder: string, from = folder): void {
  const ignore = (): void => undefined;
  outbox.request(unconditional(get(from, { to: afterAll(folder), limit: KEYS_PER_DELETION, keysOnly: true })), {
    answered: ({ found: [stored = []] }) => {
      const deletions = stored.filter(isOwnKey).map(({ key }) => ({ kind: 'delete', key }) as const);
      if (deletions.length > 0) outbox.request(unconditional(...deletions), { answered: ignore, failed: ignore });
      const last = stored[KEYS_PER_DELETION - 1];
      if (last !== undefined) deleteOwnKeys(outbox, folder, afterKey(last.key));
    },
    failed: ignore,
  });
}

/** Empty for a key outside any folder. */
function folderOf(key: string): string {
  return key.slice(0, key.indexOf('/') + 1);
}
