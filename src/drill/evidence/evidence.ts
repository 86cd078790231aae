/**
 * What the brokers saw in a run with a fault, compared with a quiet run. A real bug and a harmless delay often end a
 * test with the same message, and only the requests tell them apart.
 */
import { lastingWrites, lastProgressAt, type Write } from '../traffic.js';
import { counted, seconds } from '../words.js';
import {
  CLEAN_UP_MS,
  committedIn,
  digestsIn,
  hasCommittedAll,
  SILENCE_MS,
  type Comparison,
  type Evidence,
} from './comparison.js';
import { deliveredAgain, memberFate, refusedCommits, stuckAtTombstone } from './reads.js';
import { abortedWrites, lostWrites, overtaken, refusedWrites, writtenTwice } from './writes.js';

const NOTICEABLE_MS = 1_000;

export function evidenceIn(comparison: Comparison): Evidence[] {
  const { run } = comparison;
  const written = lastingWrites(run);
  const missing = shortTopics(comparison, written);
  const seen = [
    ...lostWrites(run, written),
    ...refusedWrites(comparison, written, missing.length > 0),
    ...abortedWrites(run, written, missing.length > 0),
    ...overtaken(run, written),
    ...writtenTwice(comparison, written),
    ...deliveredAgain(comparison),
    ...refusedCommits(run),
    ...memberFate(comparison),
    ...stuckAtTombstone(run),
    ...bystanders(comparison),
  ];
  const all = [...seen, ...shortfall(comparison, missing, seen)];
  return all.some(({ kind }) => kind !== 'note') ? all : [...all, ...delay(comparison, missing.length > 0)];
}

/** A real fault reaches other clients too, and those of a test are seldom built for it. */
function bystanders({ run: { requests, hit }, quiet }: Comparison): Evidence[] {
  const baseline = new Set(quiet.requests.map(({ api, error }) => `${api} ${String(error)}`));
  const other = requests.findLast(
    ({ at, clientId, api, error }) =>
      at >= hit.at && clientId !== hit.clientId && error !== null && !baseline.has(`${api} ${error}`),
  );
  if (other === undefined) return [];
  return [
    {
      kind: 'note',
      text: `Another client, ${other.clientId ?? 'without an id'}, got ${String(other.error)} for ${other.api}.`,
    },
  ];
}

function shortTopics({ run, quiet, counterpartOf }: Comparison, written: readonly Write[]): string[] {
  const baseline = lastingWrites(quiet);
  return [...new Set(run.topics.map(({ name }) => name))].flatMap((topic) => {
    const [count, expected] = [digestsIn(written, topic), digestsIn(baseline, counterpartOf(topic))].map(
      (digests) => new Set(digests).size,
    ) as [number, number];
    return count < expected
      ? [`Topic ${topic} got ${counted(count, 'different message')}, and ${expected} without the fault`]
      : [];
  });
}

/** `seen`: the evidence so far, which may explain why messages are missing. */
function shortfall(comparison: Comparison, missing: readonly string[], seen: readonly Evidence[]): Evidence[] {
  const { run, quiet } = comparison;
  const [committed, baseline] = [committedIn(run), committedIn(quiet)];
  if (missing.length > 0 && hasCommittedAll(comparison)) {
    return missing.map((text) => ({ kind: 'harm', text: `${text}, although all input was committed as done.` }));
  }
  const silentMs = run.endedAt - Math.max(lastProgressAt(run.requests), run.hit.overAt ?? run.endedAt);
  const isExplained = seen.some(({ kind }) => kind === 'harm' || kind === 'delay');
  const notes = missing.map((text): Evidence => ({ kind: 'note', text: `${text}.` }));
  if (isExplained || (missing.length === 0 && committed >= baseline) || silentMs < 2 * NOTICEABLE_MS) return notes;
  const behind = committed < baseline ? `, with ${counted(baseline - committed, 'message')} uncommitted` : '';
  const text = `Nothing new was written or committed in the last ${seconds(silentMs)}${behind}.`;
  return [...notes, { kind: missing.length > 0 || silentMs > SILENCE_MS ? 'harm' : 'note', text }];
}

/** `isShort`: fewer messages were written than in the quiet run. */
function delay({ run, quiet }: Comparison, isShort: boolean): Evidence[] {
  const { hit, requests, endedAt } = run;
  const baseline = committedIn(quiet);
  if (hit.group !== null && !isShort && committedIn(run) >= baseline) {
    const text = 'The group committed as much as without the fault, so look at what the service did with its messages.';
    return baseline > 0 ? [{ kind: 'note', text }] : [];
  }
  if (hit.overAt === null) {
    const text = `The test ended ${seconds(endedAt - hit.at)} into the fault, before that was over.`;
    return [{ kind: endedAt - hit.at < NOTICEABLE_MS ? 'note' : 'delay', text }];
  }
  const progressAt = lastProgressAt(requests);
  if (progressAt - hit.at < NOTICEABLE_MS || endedAt - progressAt > CLEAN_UP_MS) return [];
  const text = `The clients were still making progress ${seconds(progressAt - hit.at)} after the fault began.`;
  return [{ kind: 'delay', text }];
}
