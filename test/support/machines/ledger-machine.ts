/**
 * A definition whose URL changes its code: `?refused=N` makes `add(N)` throw, `?version=N` adds versions, and `?skewed`
 * changes what their migrations return. With `?lossy=N`, the migration to version N loses all amounts.
 */
import { currentNodeId, defineStateMachine } from '../../../src/definitions/state-machine.ts';

const { searchParams } = new URL(import.meta.url);

const first = defineStateMachine({
  name: 'ledger',
  state: () => ({
    amounts: [] as number[],
    migrations: 0,
    pages: new Map<number, string>(),
    words: {} as Record<string, { text?: string }>,
  }),
  commands: {
    add({ amounts }, amount: number) {
      if (searchParams.get('refused') === String(amount)) throw new Error('refused');
      return { count: amounts.push(amount), index: this.index };
    },
    /** Its error differs between nodes and runs, in ways that correct code may have. */
    fail() {
      throw Object.assign(new Error(`on ${import.meta.url}`), { node: currentNodeId() });
    },
    fill({ pages }, count: number) {
      for (let page = 0; page < count; page += 1) pages.set(pages.size, 'a'.repeat(1_000));
    },
    /** Makes one node differ, which no result shows. */
    drift({ pages }, node: number, page: number) {
      pages.set(page, currentNodeId() === node ? 'secret' : 'usual');
    },
    explain({ words }, word: string, text: string) {
      (words[word] ??= {}).text = text;
    },
  },
  queries: { amounts: ({ amounts }) => amounts, page: ({ pages }, page: number) => pages.get(page) },
});

function withVersion(version: number): typeof first {
  if (version === 1) return first;
  return defineStateMachine({
    ...first,
    version,
    previous: withVersion(version - 1),
    migrate: (state) => ({
      ...state,
      ...(searchParams.get('lossy') === String(version) && { amounts: [] }),
      migrations: state.migrations + (searchParams.has('skewed') ? 2 : 1),
    }),
  });
}

export default withVersion(Number(searchParams.get('version') ?? 1));

export const ledgerAt = (parameters = ''): URL => new URL(`?${parameters}`, import.meta.url);
