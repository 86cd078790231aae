/** What immer reads of a draft. Its functions take every value with this state for a draft of their own. */
import type { Container } from './containers.ts';
import { copyDrafts } from './transaction.ts';
import { valueError } from '../values/values.ts';

export const IMMER_STATE = Symbol.for('immer-state');

/** immer's numbers for the kinds of drafts. */
const ImmerType = { object: 0, array: 1, map: 2, set: 3 } as const;
/** `applyPatches()` reads this setting from a draft's scope. */
const SCOPE = { immer_: { useStrictShallowCopy_: false } };
/**
 * Fields that an unmodified draft may lack. The letters are the names of `scope_` in the minified builds of immer 9 to
 * 11, which only compare it with their own scope when they pass a draft on.
 */
const ABSENT_FIELDS = new Set<unknown>(['childDraft_', 'isManual_', 'A', 'a', 'n']);

/**
 * Makes a draft look like an unmodified one of immer. `isDraft()` only asks whether this exists, and `current()`
 * returns `base_`. `produce()` drafts a field of its base only if `copy_`, or else `base_`, has the same object there.
 */
export function immerStateOf(container: Container): object {
  const { guardsImmer } = container.transaction.rules;
  container.isKnownToImmer = guardsImmer;
  const copy = (): unknown => copyDrafts(container.draft, container);
  const base = guardsImmer ? null : copy();
  const state = {
    type_: immerTypeOf(container.content),
    scope_: SCOPE,
    modified_: false,
    copy_: guardsImmer ? container.draft : null,
    get base_() {
      return base ?? copy();
    },
  };
  function get(_: object, name: string | symbol): unknown {
    if (typeof name === 'string' && !(name in state) && !ABSENT_FIELDS.has(name)) refuseBuild(container);
    return Reflect.get(state, name);
  }
  return new Proxy(state, { get });
}

/** A minified build has other names for the fields, which change between releases. It would take them for undefined. */
function refuseBuild(container: Container): void {
  const { transaction } = container;
  const error = valueError(
    container,
    'is a draft that this build of immer cannot read. Pass it through copy() of conclave/state-machine first. ' +
      "With NODE_ENV=production, require('immer') loads such a build.",
  );
  transaction.warn(
    'a build of immer',
    `${error.message} If another build has acknowledged this call, its write is now missing. ` +
      'Then stop this process before it takes a command, and start it with that build.',
  );
  if (transaction.rules.guardsImmer) throw error;
}

function immerTypeOf(content: object): number {
  if (Array.isArray(content)) return ImmerType.array;
  if (content instanceof Map) return ImmerType.map;
  return content instanceof Set ? ImmerType.set : ImmerType.object;
}
