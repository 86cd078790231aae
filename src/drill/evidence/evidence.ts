/**
 * Collects the evidence about a run with a fault. Brokers cannot know a service's intent, so it states only what the
 * recorded requests prove: where the run equals the two quiet runs, where it differs, and which messages are lost.
 */
import type { ClientRequest } from '../../kafka/broker/faults/recorded-requests.ts';
import { counted } from '../../base/text/words.ts';
import { sum, writesOf } from '../recording.ts';
import { seconds } from '../words.ts';
import { contentOf } from './account.ts';
import { KINDS, NOTICEABLE_MS, SILENCE_MS, type Comparison, type Evidence } from './comparison.ts';
import type { Run } from './groups.ts';
import { ofRegistryOutage } from './lookups.ts';
import { ofGroups, ofRedeliveries } from './reading.ts';
import { balancesOf, ofRepeats, ofTopic } from './topics.ts';
import { ofUnwritten } from './unwritten.ts';

/** The limit on evidence of each kind, since a test may have hundreds of topics. */
const MAX_OF_KIND = 5;

/** Returns all evidence, most severe first. */
export function evidenceIn(comparison: Comparison): Evidence[] {
  if ([comparison.run, ...comparison.quiet].some(isPartial))
    return [
      { kind: 'unproven', text: 'The record does not have all requests and messages, so the runs cannot be compared.' },
    ];
  const balances = balancesOf(comparison);
  const { evidence: ofInput, backlogs } = ofGroups(comparison);
  const all = [
    ...ofUnwritten(comparison, balances, backlogs),
    ...balances.flatMap((balance) => [...ofTopic(comparison, balance), ...ofRepeats(comparison, balance, balances)]),
    ...ofRegistryOutage(comparison),
    ...ofInput,
    ...ofRedeliveries(comparison),
    ...ofHelpers(comparison),
    ...ofLateWrite(comparison),
    ...ofErrors(comparison),
  ];
  return KINDS.flatMap((kind) => all.filter((each) => each.kind === kind).slice(0, MAX_OF_KIND));
}

function isPartial({ account: { recording } }: Run): boolean {
  return recording.isCut === true || writesOf(recording).some(({ digests, count }) => digests.length < count);
}

/** Compares what the test's helpers sent. Only the number of their messages is recorded. */
function ofHelpers({ run, quiet }: Comparison): Evidence[] {
  const [count = 0, ...usual] = [run, ...quiet].map(({ account: { recording } }) =>
    sum((recording.calls ?? []).map((call) => (call.name === 'send' ? (call.count ?? 0) : 0))),
  );
  const text = `The helpers sent ${counted(count, 'message')}, and ${[...new Set(usual)].join(' or ')} without the fault.`;
  return usual.every((each) => each === count) ? [] : [{ kind: 'unproven', text }];
}

/** Reports that the message hit by the fault was stored late, unless the test went on for long afterwards. */
function ofLateWrite({ run: { account }, hit, idleMs }: Comparison): Evidence[] {
  const struck = account.failed.find(({ write }) => write.request.fault === hit.faultId);
  const stored =
    struck && account.stored.find((each) => contentOf(each) === contentOf(struck) && each.write.request.at >= hit.at);
  const lateMs = (stored?.write.request.answeredAt ?? 0) - hit.at;
  if (stored === undefined || lateMs < NOTICEABLE_MS || hit.ended.length > 0) return [];
  const text = `A write of ${account.nameOf(stored.write.request)} to topic ${stored.topic} was stored ${seconds(lateMs)} after its first attempt.`;
  return [{ kind: idleMs > SILENCE_MS ? 'note' : 'delay', text }];
}

/** Reports errors that clients got after the fault, and in no run without a fault. The test's own clients count too. */
function ofErrors({ run, quiet, hit }: Comparison): Evidence[] {
  const errorsIn = ({ account }: Run): Map<string, ClientRequest[]> =>
    Map.groupBy(
      account.recording.requests.filter(
        ({ error, api, at }) => error !== null && api !== 'Produce' && (account !== run.account || at >= hit.at),
      ),
      (each) => `${account.nameOf(each)} got ${String(each.error)} for ${each.api}`,
    );
  const usual = quiet.map(errorsIn);
  const errors = [...errorsIn(run).keys()].filter((text) => !usual.some((each) => each.has(text)));
  return errors.length === 0
    ? []
    : [{ kind: 'note', text: `After the fault, ${errors.slice(0, MAX_OF_KIND).join('; ')}.` }];
}
