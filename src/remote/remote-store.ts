/** The store of a served cluster. The service checks the arguments, and all options that the client does not need. */
import { invalid } from '../base/errors/errors.ts';
import { isObject } from '../base/input/objects.ts';
import { readCallArguments, readWatchOptions } from '../consensus/client/options.ts';
import { stopped } from '../consensus/client/outcomes.ts';
import { decodeValue } from '../definitions/format.ts';
import { isControllerRequest } from '../metadata/controller-requests.ts';
import type { RemoteStore } from './public-types.ts';
import { encodeCall } from './encode-call.ts';
import type { CallRequest } from './remote-call.ts';
import type { RemoteCalls } from './remote-calls.ts';
import { fromWireError, rejectAtCaller } from './remote-errors.ts';
import { kindOfStoreCall, STORE_METHODS, type StoreMethod } from './store-methods.ts';
import { watchStore } from './store-watch.ts';
import type { WireError } from './wire.ts';

const GROUPS = 'groups.';
const NO_VIEW = 'view() needs a cluster in this process. Through connect(), use metadata() and watch().';

/** JSON has no errors, and leaves out a field that is undefined. */
const DECODERS: Partial<Record<StoreMethod, (text: string) => unknown>> = {
  createTopics: (text) =>
    (decodeValue(text) as { error?: WireError }[]).map((result) =>
      result.error === undefined ? result : { ...result, error: fromWireError(result.error) },
    ),
  propose: decodeIndexed,
  query: decodeIndexed,
};

export function createRemoteStore(calls: RemoteCalls, timeoutMs: number): RemoteStore {
  const closing = new AbortController();
  const closed = AbortSignal.any([closing.signal, calls.closed]);
  const methods: Record<string, unknown> = {};
  const groups: Record<string, unknown> = {};
  for (const name of Object.keys(STORE_METHODS) as StoreMethod[]) {
    const owner = name.startsWith(GROUPS) ? groups : methods;
    owner[name.replace(GROUPS, '')] = (...args: unknown[]) => {
      try {
        return calls.call(toRequest(name, args, timeoutMs), closed);
      } catch (thrown) {
        return rejectAtCaller(thrown);
      }
    };
  }
  const watch: RemoteStore['watch'] = (options) => {
    const { fromIndex, signal } = readWatchOptions(options);
    if (closed.aborted) throw stopped();
    return watchStore(calls, { fromIndex, signals: signal === undefined ? [closed] : [closed, signal], timeoutMs });
  };
  const close = (): Promise<void> => {
    closing.abort();
    return Promise.resolve();
  };
  const view = (): Promise<never> => Promise.reject(invalid(NO_VIEW));
  return { ...methods, groups, watch, view, close, [Symbol.asyncDispose]: close } as unknown as RemoteStore;
}

function toRequest(name: StoreMethod, given: readonly unknown[], defaultTimeoutMs: number): CallRequest {
  const [, count] = STORE_METHODS[name];
  const args = Array.from({ length: count + 1 }, (_, position) => given[position]);
  const givenOptions = args[count];
  const { timeoutMs, signal, requestId, ...others } = isObject(givenOptions) ? givenOptions : {};
  if (isObject(givenOptions)) args[count] = others;
  const { consistency } = others as { consistency?: unknown };
  const options = readCallArguments({ timeoutMs, signal, requestId, consistency }, defaultTimeoutMs);
  const kind = kindOfStoreCall(name, others);
  return {
    machine: null,
    kind: kind === 'read' && options.local ? 'local' : kind,
    name,
    args: encodeCall(name, args),
    options,
    decode: DECODERS[name] ?? decodeValue,
    onlyReads: name === 'query' && !isControllerRequest(args[0]),
  };
}

function decodeIndexed(text: string): unknown {
  const { index, value } = decodeValue(text) as { index: number; value?: unknown };
  return { index, value };
}
