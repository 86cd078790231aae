/** Observes the calls of a built-in constructor through a breakpoint, which no reference to it can bypass. */
import type { Runtime, Session } from 'node:inspector';
import { runInThisContext } from 'node:vm';

const HANDOVER = 'conclaveObservedConstructor';

/** It stays connected, since V8 discards the counters of code coverage when its last debugger leaves. */
let connected: Session | undefined;

/** Runs `work`, and calls `onCall` inside each call of `constructor`. Throws if the runtime has no inspector. */
export function observeCalls(constructor: object, onCall: () => void, work: () => void): void {
  const session = (connected ??= connect());
  // A test runner may run this code in a context of its own, whose globals the inspector does not see.
  const globals = runInThisContext('globalThis') as object;
  Reflect.set(globals, HANDOVER, constructor);
  const { result } = post(session, 'Runtime.evaluate', { expression: HANDOVER }) as Runtime.EvaluateReturnType;
  Reflect.deleteProperty(globals, HANDOVER);
  const breakpoint = post(session, 'Debugger.setBreakpointOnFunctionCall', { objectId: result.objectId });
  const onPause = (): void => {
    onCall();
    session.post('Debugger.resume');
  };
  session.on('Debugger.paused', onPause);
  try {
    work();
  } finally {
    session.off('Debugger.paused', onPause);
    post(session, 'Debugger.removeBreakpoint', breakpoint);
  }
}

function connect(): Session {
  const session = new (process.getBuiltinModule('node:inspector').Session)();
  session.connect();
  post(session, 'Debugger.enable', {});
  return session;
}

/** The inspector of the own thread responds at once. */
function post(session: Session, method: string, params: object): object {
  let outcome: Error | object | undefined;
  session.post(method, params, (error, response) => (outcome = error ?? response));
  if (outcome === undefined || outcome instanceof Error) throw new Error(`${method} has failed.`, { cause: outcome });
  return outcome;
}
