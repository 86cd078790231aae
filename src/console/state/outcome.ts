/** Decides whether a request that has failed may have taken effect. */

/** Codes that promise no effect, whatever their HTTP status is. */
const REFUSALS = ['InvalidArgument', 'NoLeader', 'NotLeader', 'Overloaded'];

export interface FailedRequest {
  readonly path: string;
  readonly status: number;
  readonly code: string;
  readonly details?: Readonly<Record<string, unknown>> | undefined;
}

/** Any other failure of the service, or of a proxy before it, leaves the outcome unknown. */
export function mayHaveTakenEffect({ path, status, code, details = {} }: FailedRequest): boolean {
  if (REFUSALS.includes(code) || details['reason'] === 'notWritten') return false;
  // A change of several steps, such as adding a node, can time out halfway.
  const isOneStep = path.startsWith('/v1/calls/') || details['injected'] === true;
  if (code === 'Timeout' && isOneStep) return false;
  return status >= 500;
}
