/** Runs one request of a panel at a time. Tells whether one is running, and how the last one failed. */
import { useState } from 'preact/hooks';
import { asFailure, type ApiFailure } from '../api.js';
import { refreshAll } from './polling.js';

export interface Action {
  /** The name of the running request. Null: none. */
  readonly busy: string | null;
  readonly failure: ApiFailure | null;
  /** Resolves to whether the request succeeded. Does nothing while another one is running. */
  readonly run: (name: string, action: () => Promise<void>) => Promise<boolean>;
  readonly dismiss: () => void;
}

export function useAction(): Action {
  const [busy, setBusy] = useState<string | null>(null);
  const [failure, setFailure] = useState<ApiFailure | null>(null);
  return {
    busy,
    failure,
    async run(name, action) {
      if (busy !== null) return false;
      setBusy(name);
      setFailure(null);
      try {
        await action();
        refreshAll();
        return true;
      } catch (error) {
        setFailure(asFailure(error));
        return false;
      } finally {
        setBusy(null);
      }
    },
    dismiss: () => setFailure(null),
  };
}
