/** A typed proxy that passes every call of a method to one function, which can then give the call a deadline. */

/** `Control` as another thread sees it: each method returns a promise. */
export type Remote<Control> = {
  readonly [Name in keyof Control]: Control[Name] extends (...parameters: infer Parameters) => infer Result
    ? (...parameters: Parameters) => Promise<Awaited<Result>>
    : Remote<Control[Name]>;
};

/** `path`: the names that lead to the method, such as `['queries', 'clients']`. */
export type RemoteCall = (path: readonly string[], parameters: unknown[]) => Promise<unknown>;

export function createRemote<Control>(call: RemoteCall, path: readonly string[] = []): Remote<Control> {
  const method = (...parameters: unknown[]): Promise<unknown> => call(path, parameters);
  // `await` would take a proxy with a `then` for a promise.
  const get = (_: unknown, name: string | symbol): unknown =>
    typeof name === 'symbol' || name === 'then' ? undefined : createRemote(call, [...path, name]);
  return new Proxy(method, { get }) as Remote<Control>;
}
