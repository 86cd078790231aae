/**
 * Warns of commands that read `Date` or a random source. It wraps those functions in the thread of a user's state
 * machine, and leaves their values as they are: a command may spin on the clock, and loggers read it.
 */
import { syncBuiltinESMExports } from 'node:module';
import type { DefinedMachine, HostedStateMachine, Warn } from '../consensus/state-machine/state-machine.js';
import { captureSite, userFramesOf } from '../base/errors/user-frames.js';

// An import would give a copy of the exports in a bundle.
const crypto = process.getBuiltinModule('node:crypto');

type Callable = (...args: unknown[]) => unknown;
type Source = 'clock' | 'random';

const RANDOM_FUNCTIONS = [
  'randomBytes',
  'randomFillSync',
  'randomInt',
  'randomUUID',
  'generateKeySync',
  'generateKeyPairSync',
];
const REMEDIES: Readonly<Record<Source, string>> = {
  clock: 'Use this.now, or pass the time as an argument.',
  random: 'Pass the random value as an argument, or use this.index as an id.',
};

export class NondeterminismCheck {
  readonly #warn: Warn;
  readonly #warnedCommands = new Set<string | null>();
  /** Names the command that is running. Null between commands, and after a command's first read. */
  #running: (() => string | null) | null = null;
  /** The warning about the latest read by `migrate`. */
  #ofMigration: string | null = null;

  /**
   * Create it before the user's module is loaded. The wrappers stay even if no check is needed, since that module may
   * keep references to them, and compare those with `Date`. A property that the runtime has frozen is not wrapped.
   */
  constructor(warn: Warn) {
    this.#warn = warn;
    this.#wrapDate();
    this.#wrap(Math, 'random', 'Math.random()', 'random');
    for (const name of RANDOM_FUNCTIONS) this.#wrap(crypto, name, `crypto.${name}()`, 'random');
    const webCrypto = Object.getPrototypeOf(crypto.webcrypto) as object;
    for (const name of ['getRandomValues', 'randomUUID']) this.#wrap(webCrypto, name, `crypto.${name}()`, 'random');
    syncBuiltinESMExports();
  }

  /** Returns the machine with its commands checked, if it needs that. */
  watch(machine: HostedStateMachine): HostedStateMachine {
    const { definition } = machine;
    if (definition?.checksDeterminism !== true) return machine;
    return {
      ...machine,
      definition: this.#watchTrials(definition),
      apply: (entry, context) => {
        this.#running = () => definition.commandIn(entry);
        // A throw ends the thread, so it needs no `finally`.
        const result = machine.apply(entry, context);
        this.#running = null;
        return result;
      },
    };
  }

  /** Two trials within a millisecond read the same time, so their results alone would not show it. */
  #watchTrials(definition: DefinedMachine): DefinedMachine {
    return {
      ...definition,
      prepareUpgrade: (isShared) => {
        this.#ofMigration = null;
        this.#running = () => null;
        try {
          return definition.prepareUpgrade(isShared);
        } finally {
          this.#running = null;
        }
      },
      trialWarnings: () => [this.#ofMigration ?? [], definition.trialWarnings?.() ?? []].flat(),
    };
  }

  #wrapDate(): void {
    this.#wrap(Date, 'now', 'Date.now()', 'clock');
    const wrapped: DateConstructor = new Proxy(Date, {
      apply: (target) => {
        this.#noteRead('Date()', 'clock');
        return target();
      },
      construct: (target, args, subclass) => {
        if (args.length === 0) this.#noteRead('new Date()', 'clock');
        return Reflect.construct(target, args, subclass === wrapped ? target : subclass) as Date;
      },
    });
    Reflect.set(Date.prototype, 'constructor', wrapped);
    Reflect.set(globalThis, 'Date', wrapped);
  }

  #wrap(owner: object, name: string, call: string, source: Source): void {
    const apply = (target: Callable, self: unknown, args: unknown[]): unknown => {
      this.#noteRead(call, source);
      return Reflect.apply(target, self, args);
    };
    Reflect.set(owner, name, new Proxy(Reflect.get(owner, name) as Callable, { apply }));
  }

  #noteRead(call: string, source: Source): void {
    const running = this.#running;
    if (running === null) return;
    this.#running = null;
    const command = running();
    if (command !== null && this.#warnedCommands.has(command)) return;
    const who = command === null ? 'migrate()' : `The command ${command}()`;
    const remedy = command === null ? 'Compute the new state from the old state alone.' : REMEDIES[source];
    const message =
      `${who} calls ${call}, so replicas and replays can get different results. ${remedy} ` +
      'If the value only goes into a log line, set checkDeterminism: false in the definition.';
    const warning = [message, ...userFramesOf(captureSite())].join('\n');
    if (command === null) this.#ofMigration = warning;
    if (!this.#warnedCommands.has(command)) this.#warn(`nondeterminism in ${who}`, warning);
    this.#warnedCommands.add(command);
  }
}
