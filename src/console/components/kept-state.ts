/** State that outlives its component until the page is reloaded, such as the draft of a form. */
import { useLayoutEffect, useState, type Dispatch, type StateUpdater } from 'preact/hooks';

const kept = new Map<string, unknown>();

/** `key` must not change while the component is mounted. */
export function useKeptState<Value>(key: string, first: Value): [Value, Dispatch<StateUpdater<Value>>] {
  const [value, setValue] = useState(kept.has(key) ? (kept.get(key) as Value) : first);
  useLayoutEffect(() => void kept.set(key, value), [value]);
  return [value, setValue];
}
