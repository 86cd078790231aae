/** `cluster.setBaseline()`: takes the state to which resets return, and hides it behind an opaque value. */
import { invalid } from '../../../base/errors/errors.ts';
import type { MetadataBaseline } from '../../../metadata/baseline.ts';
import { clientLimits } from '../../../consensus/client/limits.ts';
import type { MetadataStore } from '../../../metadata/store/metadata-store.ts';
import { retryAfterStall } from '../../../consensus/client/waiting.ts';
import type { Baseline } from '../cluster.ts';
import type { BaselineContent } from './isolation-state.ts';
import type { KafkaHost } from '../hosts/kafka-application.ts';

/** The size limit of a baseline, which leaves room in the operation for the list of brokers. */
const MAX_BYTES = clientLimits.maxOperationBytes - 8 * 1024;

const contents = new WeakMap<Baseline, BaselineContent>();

export async function takeBaseline(host: KafkaHost, store: MetadataStore): Promise<Baseline> {
  const ask = (timeoutMs: number): Promise<{ value: unknown }> => store.query({ type: 'baseline' }, { timeoutMs });
  const { value } = await retryAfterStall(host.options.proposalTimeoutMs, ask).finally(() => store.close());
  return makeBaseline({ metadata: value as MetadataBaseline, schemas: await host.application.registry.describe() });
}

export function makeBaseline({ metadata, schemas }: BaselineContent): Baseline {
  const baseline: Baseline = Object.freeze({ [Symbol.toStringTag]: 'Baseline' as const });
  contents.set(baseline, { metadata: fitted(metadata), schemas });
  return baseline;
}

export function contentOf(baseline: Baseline): BaselineContent {
  const content = contents.get(baseline);
  if (content === undefined) throw invalid('setBaseline takes no argument, null, or the result of an earlier call.');
  return content;
}

/**
 * Shrinks a baseline to fit into one log entry, which is what a reset is. Replica assignments are the only part that
 * can be dropped.
 */
function fitted(whole: MetadataBaseline): MetadataBaseline {
  const fits = (baseline: MetadataBaseline): boolean => Buffer.byteLength(JSON.stringify(baseline)) <= MAX_BYTES;
  if (fits(whole)) return whole;
  const unplaced = { ...whole, topics: whole.topics.map(({ replicas: _, ...topic }) => topic) };
  if (fits(unplaced)) return unplaced;
  const counts = `${whole.topics.length} topics and ${whole.settings.length} users, ACLs and other settings`;
  throw invalid(`A baseline holds at most 1 MiB, which is too little for ${counts}. Delete some of them first.`);
}
