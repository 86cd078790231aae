/**
 * What the service allows and offers. It rarely changes, so views that need nothing else are not redrawn on each state
 * update.
 */
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';

export interface Abilities {
  readonly mayChange: boolean;
  /** How many brokers Kafka clients can use. Without any there are no messages. */
  readonly brokers: number;
  readonly hasRegistry: boolean;
}

export const AbilitiesContext = createContext<Abilities>({ mayChange: false, brokers: 0, hasRegistry: false });

export function useAbilities(): Abilities {
  return useContext(AbilitiesContext);
}
