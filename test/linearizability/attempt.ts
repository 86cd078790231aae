/** One call of a store on any engine, and what is known about its outcome afterwards. */
import { ClusterError, type CallOptions, type ErrorCode, type MetadataStore } from '../../src/index.ts';
import type { Answer } from './history.ts';
import { modelValueOf, type MetadataCall } from './metadata-model.ts';

export type AskedStore = Pick<MetadataStore, 'propose' | 'query' | 'close'>;

export type Attempt =
  | { readonly kind: 'answered'; readonly answer: Answer; readonly index: number | null }
  /** The write has no effect, neither now nor later. */
  | { readonly kind: 'noEffect' }
  /** The write may have taken effect, or still may. Only a repeat under this id can find out. */
  | { readonly kind: 'unknown'; readonly requestId: string };

const NO_EFFECT: ReadonlySet<ErrorCode> = new Set(['Timeout', 'NoLeader', 'NotLeader', 'Overloaded', 'Stopped']);

export async function attempt(store: AskedStore, call: MetadataCall, options: CallOptions): Promise<Attempt> {
  try {
    const { index, value } =
      call.kind === 'write' ? await store.propose(call.operation, options) : await store.query(call.query, options);
    return { kind: 'answered', answer: { value: modelValueOf(call, value) }, index };
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    const { code, details } = error;
    if (code === 'OutcomeUnknown') return { kind: 'unknown', requestId: String(details['requestId']) };
    if (NO_EFFECT.has(code) && details['permanent'] !== true) return { kind: 'noEffect' };
    return { kind: 'answered', answer: { code }, index: null };
  }
}
