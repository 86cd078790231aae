/** Defects in the switch from one version of a definition to the next. */
import type { SeededDefect } from './seeded-defect.ts';

const UPGRADE = { row: 101, file: 'definitions/replica', detector: 'upgrades' } as const;

export const UPGRADE_DEFECTS: readonly SeededDefect[] = [
  {
    ...UPGRADE,
    name: 'a restored snapshot does not bring its version',
    text: 'adopt(running, stored)); this.#inForce = inForce;',
    replacement: 'adopt(running, stored));',
  },
  {
    ...UPGRADE,
    name: 'an upgrade that another one has overtaken takes effect',
    text: 'from === version',
    replacement: 'to > version',
  },
  {
    ...UPGRADE,
    name: 'entries from before an upgrade run on the newest version',
    text: 'findHandler(running.commands,',
    replacement: 'findHandler({ ...running.commands, ...this.#definition.commands },',
  },
  {
    ...UPGRADE,
    name: 'an upgrade skips the migrations in between',
    file: 'definitions/versions/versions',
    text: 'versions.unshift(before);',
    replacement: '',
  },
  {
    ...UPGRADE,
    name: "an upgrade keeps the previous version's command names",
    text: 'to > version ? commands :',
    replacement: 'false ? commands :',
  },
];
