/** What the service allows and has. It rarely changes, so views that need no more are not drawn with each picture. */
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
