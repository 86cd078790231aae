/** Runs the migrations of an upgrade: twice as a trial before it is logged, and then on every replica. */
import { hashResult } from '../../consensus/state-machine/result-hash.js';
import type { Warn } from '../../consensus/state-machine/state-machine.js';
import { messageOf } from '../../base/errors/errors.js';
import { isPlainObject } from '../../base/input/objects.js';
import { asSentence } from '../../base/text/words.js';
import { findDroppedField } from './added-fields.js';
import type { AnyDefinition } from '../definition.js';
import { findDifference } from '../values/difference.js';
import { compositeOf, hasItems, itemsOf } from '../values/items.js';
import { copyToStore, warnOfLostFields } from '../values/lost-fields.js';
import { copyValue, kindOf, rootPath } from '../values/values.js';
import { adopt, initialState, requireVersion, versionOf, type DeclaredState, type Upgrade } from './versions.js';

const STATE = rootPath('state');

/** Only the first trial warns of what the result loses, and only the run of the logged upgrade needs a hash. */
type Run = 'first trial' | 'second trial' | 'logged';

export interface MigratedState extends DeclaredState {
  /**
   * Of all that `migrate` has returned. It leaves out the fields that `state()` has added, since a definition may gain
   * some later. Null in a trial, or if no version has `migrate`. Processes on etcd store and compare it, so it must
   * never change.
   */
  readonly hash: number | null;
}

export interface MigrationOptions {
  readonly definition: AnyDefinition;
  /** Returns a new copy of the present state at each call. */
  readonly copyState: () => DeclaredState;
  readonly warn: Warn;
}

/** Throws if a migration does, and warns if two runs give different states. */
export function tryMigration(upgrade: Upgrade, options: MigrationOptions): void {
  const first = migrate(upgrade, options, 'first trial');
  warnOfOtherTypes(first.state, requireVersion(options.definition, upgrade.to), options.warn);
  if (stepsOf(upgrade, options.definition).every((step) => step.migrate === undefined)) return;
  let difference: string;
  try {
    const path = findDifference(first.state, migrate(upgrade, options, 'second trial').state, STATE);
    if (path === null) return;
    difference = `their results differ at ${path}`;
  } catch {
    difference = 'only the second run threw';
  }
  options.warn(
    'two trials that differ',
    `The upgrade of "${options.definition.name}" to version ${upgrade.to} ran migrate() twice on the same state, and ${difference}. ` +
      'So replicas and replays can get different states. Compute the new state from the old state alone.',
  );
}

/** A top-level field whose collection differs from that in `state()` probably lacks its conversion. */
function warnOfOtherTypes(state: object, definition: AnyDefinition, warn: Warn): void {
  for (const [name, initial] of Object.entries(initialState(definition).state)) {
    const stored: unknown = Reflect.get(state, name);
    if (!hasItems(stored) || !hasItems(initial)) continue;
    const found = kindOf(stored, STATE);
    const declared = kindOf(initial, STATE);
    if (found === declared) continue;
    warn(
      `the type of state.${name}`,
      `After the upgrade, state.${name} has the type ${found}, but state() of version ${versionOf(definition)} declares ${declared}. ` +
        'If your commands need that type, convert the field with migrate in a further version, since an upgrade runs only once.',
    );
  }
}

/**
 * A throw outside a trial ends the replica. If the upgrade were skipped, a later replay with a corrected `migrate`
 * would run the following commands on another version.
 */
export function migrate(
  upgrade: Upgrade,
  { definition, copyState, warn }: MigrationOptions,
  run: Run = 'logged',
): MigratedState {
  const steps = stepsOf(upgrade, definition);
  let current: MigratedState = { ...copyState(), hash: null };
  for (const step of steps) {
    try {
      current = migrateTo(step, current, run, warn);
    } catch (cause) {
      const what = `${step.migrate === undefined ? 'The upgrade to' : 'migrate() of'} version ${versionOf(step)}`;
      const effect =
        run !== 'logged'
          ? `Version ${String(upgrade.from)} stays in force.`
          : 'The upgrade is in the log, and nothing is lost. Correct migrate(), and start again.';
      throw new Error(`${what} of "${step.name}" failed: ${asSentence(messageOf(cause))} ${effect}`, { cause });
    }
  }
  return current;
}

function stepsOf({ through, to }: Upgrade, definition: AnyDefinition): AnyDefinition[] {
  // The target comes first, so that an error names it.
  const target = requireVersion(definition, to);
  return [...through.map((version) => requireVersion(target, version)), target];
}

/** Turns a state of the previous version into one of this definition. */
function migrateTo(definition: AnyDefinition, before: MigratedState, run: Run, warn: Warn): MigratedState {
  const isTrial = run !== 'logged';
  const { migrate: convert } = definition;
  if (convert === undefined) {
    const adopted = adopt(definition, before);
    const dropped = isTrial ? findDroppedField(before.state, before.declared, adopted.declared) : null;
    if (dropped === null) return { ...adopted, hash: before.hash };
    throw new TypeError(`Its state() lacks the stored field state.${dropped}. Add migrate, to convert or drop it`);
  }
  const oldFields = Object.keys(before.state);
  const migrated = convert(before.state);
  if (!isPlainObject(migrated)) throw new TypeError('It must return the new state, as a plain object');
  const { declared, state: initial } = initialState(definition);
  // Only a trial may refuse this, since state() can gain fields after the upgrade is logged.
  const lost = oldFields.find((name) => isTrial && Object.hasOwn(initial, name) && !Object.hasOwn(migrated, name));
  if (lost !== undefined)
    throw new TypeError(`Its result lacks state.${lost}, which both versions have. Return that field too`);
  const merged = { ...initial, ...migrated };
  if (run === 'first trial') warnOfLostFields(migrated, STATE, warn);
  const state = (run === 'first trial' ? copyToStore(merged, STATE, warn) : copyValue(merged, STATE)) as typeof merged;
  if (isTrial) return { declared, state, hash: null };
  const returned = Object.keys(migrated).map((name) => [name, hashValue(state[name])]);
  return { declared, state, hash: hashResult([before.hash, Object.fromEntries(returned)]) };
}

function hashValue(stored: unknown): number {
  if (stored instanceof Date) return hashResult(['Date', stored.getTime()]);
  return hashResult(hasItems(stored) ? [compositeOf(stored), itemsOf(stored).map(hashValue)] : stored);
}
