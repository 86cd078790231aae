/**
 * Upgrades of a definition among its commands, under all faults of the simulator. Upgrades race and repeat, as those of
 * several processes do. A model that shares no code with the replica gives the result of each entry.
 */
import { must } from '../../../src/base/errors/assert.ts';
import { drawChance, drawInteger } from '../../../src/base/random/random.ts';
import { DEFINED, type DefinedMachine } from '../../../src/consensus/state-machine/state-machine.ts';
import { hostUserMachine } from '../../../src/consensus/state-machine/user-machine.ts';
import { demand } from '../../../src/simulation/checks/violation.ts';
import type { Workload } from '../../../src/simulation/workloads/workload.ts';
import type { Replica } from '../../../src/definitions/definition.ts';
import { decodeValue, encodeCall } from '../../../src/definitions/format.ts';
import { v1, v2, v3 } from '../../support/machines/till.ts';

const UPGRADE_RATE = 0.03;

type Operation = { readonly from: number; readonly to: number } | { readonly command: string; readonly euros: number };

class Model {
  version = 1;
  #euros = 0;

  run(operation: Operation): number | 'refused' {
    if ('to' in operation) {
      if (operation.from === this.version) this.version = operation.to;
      return this.version;
    }
    const { command, euros } = operation;
    const changes: Record<string, number | undefined> = {
      '1 pay': euros,
      '1 tip': 1,
      '2 pay': euros > 50 ? undefined : euros,
      '2 refund': -1,
      '3 pay': euros - 1,
    };
    const change = changes[`${this.version} ${command}`];
    return change === undefined ? 'refused' : (this.#euros += change);
  }
}

function prepareUpgrade(replica: Replica<object>): Uint8Array {
  return must((Reflect.get(replica, DEFINED) as DefinedMachine).prepareUpgrade(true, 0), 'an upgrade');
}

/** The entries that processes with different code prepare, at different versions. */
function prepareUpgrades(): [Uint8Array, Operation][] {
  const second = prepareUpgrade(v2());
  const atSecond = v3();
  atSecond.apply(second, { index: 1, term: 1 });
  return [
    [prepareUpgrade(v1()), { from: 1, to: 1 }],
    [second, { from: 1, to: 2 }],
    [prepareUpgrade(atSecond), { from: 2, to: 3 }],
    [prepareUpgrade(v3()), { from: 1, to: 3 }],
  ];
}

/** For one seed. */
export function createUpgradeWorkload(): Workload & { readonly model: Model } {
  const upgrades = prepareUpgrades();
  const operations = new Map<string, Operation>();
  const model = new Model();
  const expected = new Map<number, unknown>();
  const keyOf = (entry: Uint8Array): string => Buffer.from(entry).toString();
  return {
    model,
    operation(random) {
      // A client logs no unknown command before the names are recorded.
      const commands = ['pay', 'pay', 'tip', ...(model.version > 1 ? ['refund'] : [])];
      const command = must(commands[drawInteger(random, 0, commands.length)], 'a command');
      // `migrate` throws on 13 euros, which only 13 tips in a row could give.
      const euros = drawInteger(random, 20, 70);
      const [entry, operation] = drawChance(random, UPGRADE_RATE)
        ? must(upgrades[drawInteger(random, 0, upgrades.length)], 'an upgrade')
        : [encodeCall(command, [euros], 0, 1), { command, euros }];
      operations.set(keyOf(entry), operation);
      return entry;
    },
    createMachine() {
      const hosted = hostUserMachine(v3());
      const apply: typeof hosted.apply = (entry, context) => {
        const { index } = context;
        if (!expected.has(index)) expected.set(index, model.run(must(operations.get(keyOf(entry)), 'an operation')));
        const outcome = hosted.apply(entry, context);
        const result = typeof outcome === 'string' ? decodeValue(outcome) : 'refused';
        demand(
          result === expected.get(index),
          'equal answers',
          () => `entry ${index} has the result ${JSON.stringify(outcome)}, not ${String(expected.get(index))}`,
        );
        return outcome;
      };
      return { hosted: { ...hosted, apply }, check: () => undefined, restored: () => undefined };
    },
  };
}
