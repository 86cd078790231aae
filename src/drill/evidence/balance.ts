/** Sets the messages of one topic against those of the quiet runs: which are missing, and which are there twice. */
import { sum, type Write } from '../recording.js';
import { tallyOf, type Account, type Stored } from './account.js';
import { usualOf, type Comparison } from './comparison.js';

export interface Balance {
  readonly topic: string;
  /** How many messages the topic has, without the copies, and how many it has in both quiet runs. */
  readonly size: number;
  readonly usual: number;
  readonly missing: number;
  /** Each with the write of its original. */
  readonly copies: readonly (Stored & { readonly original: Write })[];
  /**
   * False: its messages differ from run to run, as with a time or a random id, so only their number can be compared.
   */
  readonly isMatched: boolean;
  /** How often the topic has each message. */
  readonly tally: ReadonlyMap<string, number>;
  /** It has the message less often than both quiet runs, or not at all. */
  readonly lacks: (digest: string) => boolean;
}

/** By topic, for all to which a client has written in any run. */
export function balancesOf(comparison: Comparison): Map<string, Balance> {
  const topics = new Set([comparison.run, ...comparison.quiet].flatMap(({ attempts }) => [...attempts.keys()]));
  return new Map(Array.from(topics, (topic) => [topic, balanceOf(comparison, topic)]));
}

function balanceOf(comparison: Comparison, topic: string): Balance {
  const storedIn = ({ stored }: Account): Stored[] => stored.get(topic) ?? [];
  const stored = storedIn(comparison.run);
  const tally = tallyOf(stored);
  const before = comparison.quiet.map((account) => tallyOf(storedIn(account)));
  const expectedOf = (digest: string): number => Math.min(...before.map((each) => each.get(digest) ?? 0));
  const copies = copiesIn(stored, before);
  const size = stored.length - copies.length;
  const usual = usualOf(comparison, (account) => storedIn(account).length);
  const steady = [...(before[0]?.keys() ?? [])].filter((digest) => expectedOf(digest) > 0);
  // The quiet runs may agree by chance, as in the minute of a time.
  const known = steady.some((digest) => tally.has(digest)) ? steady : [];
  const lacking = sum(known.map((digest) => Math.max(0, expectedOf(digest) - (tally.get(digest) ?? 0))));
  return {
    topic,
    size,
    usual,
    missing: Math.max(lacking, usual - size),
    copies,
    isMatched: sum(known.map(expectedOf)) === usual,
    tally,
    lacks: (digest) => (tally.get(digest) ?? 0) < Math.max(1, expectedOf(digest)),
  };
}

/** Tests often send one message many times, so only what exceeds both quiet runs is a copy. */
function copiesIn(stored: readonly Stored[], before: readonly Map<string, number>[]): Balance['copies'] {
  const isVarying = (digest: string): boolean => before.some((tally) => !tally.has(digest));
  const varying = before.flatMap((tally) => [...tally].flatMap(([digest, count]) => (isVarying(digest) ? count : [])));
  const mostOfVarying = varying.reduce((most, count) => Math.max(most, count), 1);
  const seen = new Map<string, { count: number; write: Write }>();
  return stored.flatMap((message) => {
    const { digest, write } = message;
    const { count, write: original } = seen.get(digest) ?? { count: 0, write };
    seen.set(digest, { count: count + 1, write });
    const allowed = isVarying(digest) ? mostOfVarying : Math.max(...before.map((tally) => tally.get(digest) ?? 0));
    return count < allowed ? [] : { ...message, original };
  });
}
