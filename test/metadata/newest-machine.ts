/** A metadata machine of a new cluster, which applies operations by the newest rules. */
import { createMetadataMachine, type MetadataMachine } from '../../src/metadata/metadata-state-machine.ts';
import { NEWEST_RULES } from '../../src/base/versions/rules.ts';

export function createNewestMachine(rules = NEWEST_RULES): MetadataMachine {
  const machine = createMetadataMachine();
  machine.begin();
  machine.useRules(rules);
  machine.end();
  return machine;
}
