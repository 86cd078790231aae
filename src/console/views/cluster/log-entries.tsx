/** The same part of every node's log side by side. The nodes are asked only while this is open. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { LogEntry } from '../../../index.ts';
import { termTone } from '../../state/node-text.ts';
import { whole } from '../../state/numbers.ts';
import { searchOf } from '../../state/route.ts';
import { usePageState } from '../../store.ts';
import { Name } from '../../components/name.tsx';
import { FailureNote } from '../../components/panel.tsx';
import { usePolled } from '../../components/polling.ts';

interface NodeLog {
  readonly node: number;
  /** Null if the node does not respond. */
  readonly entries: readonly LogEntry[] | null;
}

const ROWS = 15;
const KINDS = {
  noOp: 'no-op',
  configuration: 'members',
  rules: 'rules',
  openSession: 'new client',
  write: 'write',
} as const;

export function LogEntries(): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  return (
    <div class="log-entries">
      <button type="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {isOpen ? 'Hide log entries' : 'Show log entries'}
      </button>
      {isOpen && <EntryTable />}
    </div>
  );
}

/** `isBrief`: only the calls, without a column for each node. */
export function EntryTable({ isBrief = false }: { readonly isBrief?: boolean }): JSX.Element {
  const [before, setBefore] = useState<number | null>(null);
  const { value, failure, isCurrent } = usePolled<readonly NodeLog[]>(
    `/v1/log${searchOf({ limit: String(ROWS), before: String(before ?? '') })}`,
  );
  const logs = value ?? [];
  const indexes = new Set(logs.flatMap(({ entries }) => (entries ?? []).map(({ index }) => index)));
  const sorted = [...indexes].sort((one, other) => other - one);
  const rowOf = (index: number): (LogEntry | undefined)[] =>
    logs.map(({ entries }) => entries?.find((entry) => entry.index === index));
  const hasCalls = typeof usePageState().dashboard?.stateMachine?.version === 'number';
  return (
    <>
      <FailureNote failure={failure} />
      <div class="scroll" aria-busy={!isCurrent}>
        <table class="records">
          <thead>
            <tr>
              <th scope="col" class="number">
                entry
              </th>
              {hasCalls && (
                <th scope="col" class="long">
                  call
                </th>
              )}
              {(isBrief ? [] : logs).map(({ node, entries }) => (
                <th key={node} scope="col">
                  node {node}
                  {entries === null && ', no answer'}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {sorted.map((index) => (
              <tr key={index}>
                <th scope="row" class="number">
                  {whole(index)}
                </th>
                {hasCalls && <CallCell entries={rowOf(index)} />}
                {(isBrief ? [] : rowOf(index)).map((entry, at) => (
                  <EntryCell key={at} entry={entry} hasText={!hasCalls} />
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <p class="note">
        {isBrief
          ? 'Calls that changed nothing are listed too: a retry with the same request id, a call that the log refused, and one that threw.'
          : '● committed, ○ not committed as far as the node knows. t1 is an entry of term 1.'}
      </p>
      <LogPager before={before} shown={sorted} isCurrent={isCurrent} onMove={setBefore} />
    </>
  );
}

interface LogPagerProps {
  /** The index below which entries are shown. Null: the newest are. */
  readonly before: number | null;
  /** The indexes in the table, the newest first. */
  readonly shown: readonly number[];
  readonly isCurrent: boolean;
  readonly onMove: (before: number | null) => void;
}

function LogPager({ before, shown, isCurrent, onMove }: LogPagerProps): JSX.Element {
  const oldest = shown.at(-1) ?? 1;
  return (
    <div class="pages">
      {isCurrent && before !== null && !shown.includes(before - 1) && (
        <span class="note">No node has this entry in its log.</span>
      )}
      <input
        type="number"
        min={1}
        placeholder="go to entry"
        aria-label="Go to entry"
        value={before === null ? '' : before - 1}
        onInput={({ currentTarget: { valueAsNumber: index } }) =>
          onMove(Number.isSafeInteger(index) && index > 0 ? index + 1 : null)
        }
      />
      <button type="button" disabled={oldest === 1 || shown.length < ROWS} onClick={() => onMove(oldest)}>
        Earlier entries
      </button>
      <button type="button" disabled={before === null} onClick={() => onMove(null)}>
        Newest entries
      </button>
    </div>
  );
}

function textOf({ kind, operation, call }: LogEntry): string {
  return call ?? operation?.replaceAll('_', ' ') ?? KINDS[kind];
}

/** Calls are long, so each is shown once. Nodes have different entries only while one has not been replaced yet. */
function CallCell({ entries }: { readonly entries: readonly (LogEntry | undefined)[] }): JSX.Element {
  const byTerm = new Map(entries.flatMap((entry) => (entry === undefined ? [] : [[entry.term, entry] as const])));
  return (
    <td class="long entry-call">
      {[...byTerm].map(([term, entry]) => (
        <div key={term} class={entry.call === undefined ? 'soft' : ''}>
          {byTerm.size > 1 && `t${term} `}
          {!entries.some((each) => each?.term === term && each.committed) && <span class="badge">not committed</span>}
          {entry.call === undefined ? (
            textOf(entry)
          ) : (
            <code>
              <Name text={entry.call} />
            </code>
          )}
        </div>
      ))}
    </td>
  );
}

/** `entry`: undefined if the node does not have it. */
function EntryCell({
  entry,
  hasText,
}: {
  readonly entry: LogEntry | undefined;
  readonly hasText: boolean;
}): JSX.Element {
  if (entry === undefined) return <td class="note">–</td>;
  const { term, committed } = entry;
  return (
    <td class={`entry term-${termTone(term)}`}>
      <span aria-label={committed ? 'committed' : 'not committed'}>{committed ? '●' : '○'}</span>{' '}
      <strong>t{term}</strong> {hasText && textOf(entry)}
    </td>
  );
}
