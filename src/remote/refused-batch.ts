/** Explains why a request has got no lines: by its response, or by the error of its connection. Pure. */
import { ClusterError, invalid, messageOf } from '../base/errors/errors.ts';
import { codeOf } from '../base/errors/system-errors.ts';
import { parseJson } from '../base/input/json.ts';
import { isObject } from '../base/input/objects.ts';
import { printable } from '../base/text/printable.ts';
import { asSentence } from '../base/text/words.ts';
import { fromWireError } from './remote-errors.ts';

/** Why a request has left calls unanswered. */
export interface Loss {
  /** A sentence that names the URL. */
  readonly problem: string;
  /** Whether a service may have run its calls. */
  readonly mayHaveRun: boolean;
  /** Set if the calls must end, since a repeat would get the same refusal. */
  readonly refusal?: ClusterError;
  /** The URL is wrong, unless it has worked before: a proxy may respond in the place of a service that restarts. */
  readonly isForeign?: boolean;
  readonly isSilent?: boolean;
}

const NO_HTTP_OR_TRUST = /CERT|^UNABLE_TO_|^ERR_(SSL|OSSL|TLS|INVALID_ARG)|^EPROTO$|^HPE_/;
const WRONG_TOKEN = 'Pass its token, or its call token, as the option token of connect().';
const TOO_OLD = 'Upgrade the service if it runs Conclave 4.0 or earlier.';

export function lossOfConnection(url: string, error: unknown, mayHaveRun: boolean): Loss {
  const code = String(codeOf(error));
  if (code === 'ECONNREFUSED') return { problem: `Nothing listens at ${url}.`, mayHaveRun };
  const isForeign = NO_HTTP_OR_TRUST.test(code);
  const failed = `The request to ${url} has failed`;
  const problem = isForeign
    ? `${failed} with ${code}. Check the URL's scheme and port, and the option tls.`
    : `${failed}: ${asSentence(messageOf(error) || code)}`;
  return { problem, mayHaveRun, isForeign };
}

/** `version`: the header that every response of a service has. */
export function lossOfResponse(url: string, status: number, version: unknown, body: string): Loss {
  const { error } = Object(parseJson(body)) as { error?: unknown };
  if (typeof version === 'string' && isObject(error))
    return lossOfRefusal(url, status, { code: String(error['code']), message: printable(String(error['message'])) });
  const responded = `${url} has responded with status ${status}`;
  if (status === 413) {
    const problem = `${responded}. Raise the proxy's limit for a request's body, or pass smaller arguments.`;
    return { problem, mayHaveRun: false, refusal: new ClusterError('TooLarge', problem) };
  }
  if (isTransient(status)) return { problem: `${responded}.`, mayHaveRun: true };
  const problem = `${responded}, but not as a service of Conclave. Pass the URL that conclave up prints.`;
  return { problem, mayHaveRun: true, isForeign: true };
}

function lossOfRefusal(url: string, status: number, { code, message }: { code: string; message: string }): Loss {
  // A proxy may have tried another process first.
  if (isTransient(status)) return { problem: `${url}: ${message}`, mayHaveRun: true };
  // A service that has the route gives none of these refusals to a whole batch.
  if (code === 'NotFound' || code === 'ReadOnly' || message.startsWith('The call token')) {
    const problem = `${url} has no route for connect(). Check the URL's path. ${TOO_OLD}`;
    return { problem, mayHaveRun: false, isForeign: true };
  }
  const problem =
    code === 'Unauthorized' ? `${url} has refused the token, or has got none. ${WRONG_TOKEN}` : `${url}: ${message}`;
  const refusal = code === 'UnsupportedMediaType' ? invalid(problem) : fromWireError({ code, message: problem });
  return { problem, mayHaveRun: false, refusal };
}

function isTransient(status: number): boolean {
  return status >= 500 || status === 429 || status === 408;
}
