/** Reads the parameters with which a query waits for a change. */
import { readInteger, waitOf } from '../requests/body.ts';
import { invalid } from '../requests/error-response.ts';
import type { Context } from '../requests/route-table.ts';

export interface WaitRequest {
  readonly waitMs: number;
  /** The tag of the result that the caller has. Without one, the call does not wait. */
  readonly after: string | undefined;
  /** They apply to each query, and not to the wait. */
  readonly options: { readonly timeoutMs?: number };
  /** It aborts when the caller goes away. */
  readonly signal: AbortSignal;
  /** Closes the connection after the response, whatever its status. */
  readonly closeConnection: () => void;
}

/** Null for an ordinary call. */
export function readWait(context: Context, maxWaitMs: number): WaitRequest | null {
  const text = context.req.query('waitMs');
  const after = context.req.query('after');
  if (text === undefined) {
    if (after === undefined) return null;
    throw invalid('after needs waitMs, such as ?waitMs=30000&after=TAG.');
  }
  const waitMs = readInteger(text, 'waitMs');
  if (waitMs > maxWaitMs) throw invalid(`waitMs must be at most ${maxWaitMs}, but got ${waitMs}.`);
  if ((context.req.query('consistency') ?? 'linearizable') !== 'linearizable')
    throw invalid('With waitMs, consistency must be linearizable, since a local read may return an older result.');
  const closeConnection = (): void => context.header('Connection', 'close');
  return { waitMs, after, options: waitOf(context), signal: context.signal(), closeConnection };
}
