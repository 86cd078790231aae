/** The same part of every node's log side by side. The nodes are asked only while this is open. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { LogEntry } from '../../../index.js';
import { termTone } from '../../state/node-text.js';
import { whole } from '../../state/numbers.js';
import { FailureNote } from '../../components/panel.js';
import { usePolled } from '../../components/polling.js';

interface NodeLog {
  readonly node: number;
  /** Null if the node does not respond. */
  readonly entries: readonly LogEntry[] | null;
}

const ROWS = 15;
const KINDS = {
  noOp: 'new leader',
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

function EntryTable(): JSX.Element {
  const { value, failure } = usePolled<readonly NodeLog[]>(`/v1/log?limit=${ROWS}`);
  const logs = value ?? [];
  const indexes = new Set(logs.flatMap(({ entries }) => (entries ?? []).map(({ index }) => index)));
  const sorted = [...indexes].sort((one, other) => other - one);
  return (
    <>
      <FailureNote failure={failure} />
      <div class="scroll">
        <table class="records">
          <thead>
            <tr>
              <th scope="col" class="number">
                entry
              </th>
              {logs.map(({ node, entries }) => (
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
                {logs.map(({ node, entries }) => (
                  <EntryCell key={node} entry={entries?.find((entry) => entry.index === index)} />
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <p class="note">● committed, ○ not committed as far as the node knows. t1 is an entry of term 1.</p>
    </>
  );
}

/** `entry`: undefined if the node does not have it. */
function EntryCell({ entry }: { readonly entry: LogEntry | undefined }): JSX.Element {
  if (entry === undefined) return <td class="note">–</td>;
  const { term, committed, kind, operation } = entry;
  return (
    <td class={`entry term-${termTone(term)}`}>
      <span aria-label={committed ? 'committed' : 'not committed'}>{committed ? '●' : '○'}</span>{' '}
      <strong>t{term}</strong> {operation?.replaceAll('_', ' ') ?? KINDS[kind]}
    </td>
  );
}
