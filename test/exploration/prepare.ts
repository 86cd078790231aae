/**
 * Brings an explorer to the start of its scenario. It performs turns of the same core in the order that the scenario
 * specifies, with all checks and without the scenario's bound.
 */
import { assert, must } from '../../src/base/errors/assert.ts';
import { Violation } from '../../src/simulation/checks/violation.ts';
import { TIMERS, type Action } from './actions.ts';
import { Explorer, type State, type Step } from './explorer.ts';
import { allowance, COUNTED, UNLIMITED, type Preparation, type Scenario } from './scenario.ts';
import type { Checks } from './turn-checks.ts';

const PREPARING_IN_FLIGHT = 24;
const MAXIMUM_DELIVERIES = 200;

export interface Prepared {
  readonly explorer: Explorer;
  readonly start: State;
  /** The steps to the start. If one of them violates a check, it is the last. */
  readonly steps: readonly Step[];
  readonly violation: Violation | null;
}

export function prepare(scenario: Scenario, checks: Checks): Prepared {
  const everything = allowance(Object.fromEntries(COUNTED.map((each) => [each, UNLIMITED])));
  const unbounded = { maximumInFlight: PREPARING_IN_FLIGHT, maximumTerm: Number.POSITIVE_INFINITY };
  const preparer = new Explorer({ ...scenario, ...unbounded, allowed: everything }, checks);
  const empty = preparer.emptyState();
  preparer.setAllowance(empty, everything);
  const starts = preparer.nodesIn(empty).map(({ member }): Preparation => ({ restart: member.id }));
  const steps: Step[] = [];
  try {
    let state = empty;
    for (const preparation of [...starts, ...scenario.preparations]) {
      state = new Preparing(preparer, steps).follow(state, preparation);
    }
    const explorer = new Explorer(scenario, preparer);
    const start = explorer.takeOver(state, preparer);
    explorer.setAllowance(start, allowance(scenario.allowed));
    return { explorer, start, steps, violation: null };
  } catch (error) {
    if (!(error instanceof Violation) || preparer.step === null) throw error;
    return { explorer: preparer, start: empty, steps: [...steps, preparer.step], violation: error };
  }
}

class Preparing {
  readonly #explorer: Explorer;
  readonly #steps: Step[];

  constructor(explorer: Explorer, steps: Step[]) {
    this.#explorer = explorer;
    this.#steps = steps;
  }

  follow(state: State, preparation: Preparation): State {
    if ('settle' in preparation) return this.#settle(state, preparation.settle);
    const next = this.#choose(state, this.#wanted(preparation));
    return must(next, `nothing can be prepared by ${JSON.stringify(preparation)}`);
  }

  #wanted(preparation: Exclude<Preparation, { settle: unknown }>): (action: Action) => boolean {
    if ('fire' in preparation) {
      const { fire, node } = preparation;
      return ({ kind, slot, argument }) => kind === 'timer' && slot === node - 1 && TIMERS[argument] === fire;
    }
    const { messages } = this.#explorer.turns;
    const isMessage = (id: number, kind: string, node: number): boolean =>
      messages.valueOf(id).kind === kind && messages.valueOf(id).to.id === node;
    if ('deliver' in preparation) {
      const { deliver, node } = preparation;
      return ({ kind, argument }) => kind === 'deliver' && isMessage(argument, deliver, node);
    }
    if ('lose' in preparation) {
      const { lose, node } = preparation;
      return ({ kind, argument }) => kind === 'drop' && isMessage(argument, lose, node);
    }
    const [[wanted, node] = ['', 0]] = Object.entries<number>(preparation);
    return ({ kind, slot }) => kind === wanted && slot === node - 1;
  }

  #settle(state: State, nodes: readonly number[]): State {
    let now = state;
    for (let count = 0; count < MAXIMUM_DELIVERIES; count += 1) {
      const next =
        this.#choose(now, ({ kind, slot }) => (kind === 'deliver' || kind === 'task') && nodes.includes(slot + 1)) ??
        this.#choose(now, ({ kind }) => kind === 'drop');
      if (next === null) return now;
      now = next;
    }
    assert(false, 'the cluster never settles');
  }

  /** The first matching step without a crash. All others are checked too. */
  #choose(state: State, wanted: (action: Action) => boolean): State | null {
    let chosen: { readonly next: State; readonly step: Step } | null = null;
    this.#explorer.expand(state, (next, step) => {
      const { action, outcome } = step;
      const isWhole = outcome === null || !outcome.isCrash || action.kind === 'crash';
      if (isWhole && wanted(action)) chosen ??= { next: next.slice(), step };
    });
    return this.#take(chosen);
  }

  #take(chosen: { readonly next: State; readonly step: Step } | null): State | null {
    if (chosen === null) return null;
    this.#steps.push(chosen.step);
    return chosen.next;
  }
}
