/**
 * Warns of commands that read the clock or a random source. It wraps those functions in the thread of a user's state
 * machine, and leaves their values as they are: a command may spin on the clock, and loggers read it.
 */
import { syncBuiltinESMExports } from 'node:module';
import type { HostedStateMachine } from '../consensus/state-machine/state-machine.js';
import { captureSite, userFramesOf } from '../errors/user-frames.js';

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
  readonly #warn: (cause: string, message: string) => void;
  readonly #restoreSteps: (() => void)[] = [];
  readonly #warnedCommands = new Set<string | null>();
  /** Names the command that is running. Null between commands, and after a command's first read. */
  #running: (() => string | null) | null = null;

  /** Create it before the user's module is loaded, which may keep references to the functions. */
  constructor(warn: (cause: string, message: string) => void) {
    this.#warn = warn;
    this.#wrapDate();
    this.#wrap(Math, 'random', 'Math.random()', 'random');
    for (const name of RANDOM_FUNCTIONS) this.#wrap(crypto, name, `crypto.${name}()`, 'random');
    const webCrypto = Object.getPrototypeOf(crypto.webcrypto) as object;
    for (const name of ['getRandomValues', 'randomUUID']) this.#wrap(webCrypto, name, `crypto.${name}()`, 'random');
    syncBuiltinESMExports();
  }

  /** Returns the machine with its commands checked. For a machine that needs no check, it removes the wrappers. */
  watch(machine: HostedStateMachine): HostedStateMachine {
    const { definition } = machine;
    if (definition?.checksDeterminism !== true) {
      for (const restore of this.#restoreSteps) restore();
      syncBuiltinESMExports();
      return machine;
    }
    return {
      ...machine,
      apply: (entry, context) => {
        this.#running = () => definition.commandIn(entry);
        // A throw ends the thread, so it needs no `finally`.
        const result = machine.apply(entry, context);
        this.#running = null;
        return result;
      },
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
    this.#replace(Date.prototype, 'constructor', wrapped);
    this.#replace(globalThis, 'Date', wrapped);
  }

  #wrap(owner: object, name: string, call: string, source: Source): void {
    const apply = (target: Callable, self: unknown, args: unknown[]): unknown => {
      this.#noteRead(call, source);
      return Reflect.apply(target, self, args);
    };
    this.#replace(owner, name, new Proxy(Reflect.get(owner, name) as Callable, { apply }));
  }

  /** Does nothing where the runtime has frozen the property. A replacement by the user's module is not undone. */
  #replace(owner: object, name: string, wrapper: unknown): void {
    const original: unknown = Reflect.get(owner, name);
    Reflect.set(owner, name, wrapper);
    this.#restoreSteps.push(() => Reflect.get(owner, name) === wrapper && Reflect.set(owner, name, original));
  }

  #noteRead(call: string, source: Source): void {
    const running = this.#running;
    if (running === null) return;
    this.#running = null;
    const command = running();
    if (this.#warnedCommands.has(command)) return;
    this.#warnedCommands.add(command);
    const who = command === null ? 'migrate()' : `The command ${command}()`;
    const remedy = command === null ? 'Compute the new state from the old state alone.' : REMEDIES[source];
    const message =
      `${who} calls ${call}, so replicas and replays can get different results. ${remedy} ` +
      'If the value only goes into a log line, set checkDeterminism: false in the definition.';
    this.#warn(`nondeterminism in ${who}`, [message, ...userFramesOf(captureSite())].join('\n'));
  }
}
