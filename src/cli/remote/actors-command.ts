/** `conclave actors`: the threads of a running cluster. */
import type { Command } from 'commander';
import type { ActorRow } from '../../service/results/actors.ts';
import type { Column } from '../output/tables.ts';
import { rowsOf } from './verb-result.ts';
import { readingVerb, type AskRemote, type ParsedRemoteOptions } from './verbs.ts';

const MEBIBYTE = 2 ** 20;

const COLUMNS: readonly Column<ActorRow>[] = [
  { heading: 'ACTOR', text: ({ kind }) => kind },
  { heading: 'ID', text: ({ id }) => id || '-' },
  { heading: 'STATE', text: ({ state }) => state, colour: ({ state }) => (state === 'running' ? 'green' : 'red') },
  { heading: 'BUSY', text: ({ busy }) => (busy === null ? '-' : `${(busy * 100).toFixed(1)}%`), align: 'right' },
  {
    heading: 'HEAP',
    text: ({ heapBytes }) => (heapBytes === null ? '-' : `${(heapBytes / MEBIBYTE).toFixed(1)} MiB`),
    align: 'right',
  },
];

export function actorsCommand(ask: AskRemote): Command {
  return readingVerb('actors', 'list the threads of nodes, stores, links and brokers, with busy share and heap').action(
    (options: ParsedRemoteOptions) => {
      ask(options, async (remote) => rowsOf((await remote.get('/actors')) as ActorRow[], COLUMNS));
    },
  );
}
