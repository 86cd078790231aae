/**
 * Runs the requests that a user starts. They belong to the page, since a request continues when its dialog is closed or
 * its view is left.
 */
import { useLayoutEffect, useState } from 'preact/hooks';
import { asFailure, type ApiFailure } from '../api.ts';
import { refreshAll } from './polling.ts';

/** A request that ends sooner shows no note, so that the page does not flicker. */
const SLOW_MS = 500;

export interface Explanation {
  /** Completes "is waiting for". */
  readonly waitsFor?: string;
  /** What to say if the outcome is unknown. */
  readonly ifUnknown?: string;
}

export interface Attempt extends Explanation {
  /** Such as `Remove node 3`. */
  readonly name: string;
  /** The component that has started it. */
  readonly owner: { isMounted: boolean };
  state: 'running' | 'slow' | 'done' | ApiFailure;
}

export interface Action {
  /** Those that run or have failed. */
  readonly attempts: readonly Attempt[];
  /** Without a name: whether any request runs. */
  readonly isBusy: (name?: string) => boolean;
  /** Resolves to whether the request succeeded. Does nothing while one of this name runs. */
  readonly run: (name: string, request: () => Promise<void>, explanation?: Explanation) => Promise<boolean>;
}

const attempts = new Set<Attempt>();
const listeners = new Set<() => void>();

function announce(): void {
  for (const listener of listeners) listener();
}

export function isRunning({ state }: Attempt): boolean {
  return state === 'running' || state === 'slow';
}

export function dismiss(attempt: Attempt): void {
  attempts.delete(attempt);
  announce();
}

function useAttempts(): Attempt[] {
  const [, setVersion] = useState(0);
  useLayoutEffect(() => {
    const redraw = (): void => setVersion((version) => version + 1);
    listeners.add(redraw);
    return () => void listeners.delete(redraw);
  }, []);
  return [...attempts];
}

/** The attempts whose dialog or view is gone. */
export function useBackgroundAttempts(): Attempt[] {
  return useAttempts().filter(({ owner }) => !owner.isMounted);
}

export function useAction(): Action {
  const [owner] = useState({ isMounted: true });
  const own = (): Attempt[] => [...attempts].filter((each) => each.owner === owner);
  const dropEnded = (): void => {
    for (const each of own()) if (!isRunning(each)) attempts.delete(each);
    announce();
  };
  useLayoutEffect(
    () => () => {
      owner.isMounted = false;
      dropEnded();
    },
    [],
  );
  const isBusy = (name?: string): boolean => own().some((each) => isRunning(each) && each.name === (name ?? each.name));
  return {
    attempts: useAttempts().filter((each) => each.owner === owner),
    isBusy,
    run(name, request, explanation) {
      if (isBusy(name)) return Promise.resolve(false);
      dropEnded();
      return perform({ ...explanation, name, owner, state: 'running' }, request);
    },
  };
}

async function perform(attempt: Attempt, request: () => Promise<void>): Promise<boolean> {
  const enter = (state: Attempt['state']): void => {
    attempt.state = state;
    announce();
  };
  attempts.add(attempt);
  enter('running');
  const timer = setTimeout(() => enter('slow'), SLOW_MS);
  try {
    await request();
    if (attempt.owner.isMounted) attempts.delete(attempt);
    enter('done');
    return true;
  } catch (error) {
    enter(asFailure(error));
    return false;
  } finally {
    clearTimeout(timer);
    refreshAll();
  }
}
