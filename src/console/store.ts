/** Holds the state of the page, and notifies the components of changes, at most once a frame. */
import { useEffect, useState } from 'preact/hooks';
import { initialState, withNews, type PageEvent, type PageState } from './state/page-state.ts';

let state = initialState;
let isScheduled = false;
const listeners = new Set<() => void>();
/** Called for each new state, even between frames. */
const watchers = new Set<(state: PageState) => void>();

export function publish(pageEvent: PageEvent): void {
  const next = withNews(state, pageEvent);
  if (next === state) return;
  state = next;
  for (const watcher of watchers) watcher(state);
  if (isScheduled) return;
  isScheduled = true;
  requestAnimationFrame(() => {
    isScheduled = false;
    for (const listener of listeners) listener();
  });
}

/** Returns a function that ends the watch. */
export function watch(watcher: (state: PageState) => void): () => void {
  watchers.add(watcher);
  return () => watchers.delete(watcher);
}

export function usePageState(): PageState {
  const [seen, setSeen] = useState(state);
  useEffect(() => {
    const refresh = (): void => setSeen(state);
    listeners.add(refresh);
    refresh();
    return () => {
      listeners.delete(refresh);
    };
  }, []);
  return seen;
}
