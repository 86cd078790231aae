/** Checks the option `timers` of a definition. */
import { isAsyncFunction } from 'node:util/types';
import { invalid } from '../../base/errors/errors.ts';
import { refuseUnknown } from '../../base/input/known-names.ts';
import { isObject } from '../../base/input/objects.ts';
import { callNamesOf, timerNamesOf, versionsOf } from '../calls/methods.ts';
import type { AnyDefinition } from '../definition.ts';
import { versionOf } from '../versions/versions.ts';

const FUNCTIONS = ['due', 'run'];

export function checkTimers(definition: AnyDefinition): void {
  const { timers = {}, previous } = definition;
  const [former] = previous === undefined ? [] : timerNamesOf(previous);
  if (former !== undefined && definition.timers === undefined)
    throw invalid(
      `previous has the timer "${former}", but this version has no timers. Keep them with timers: previous.timers, or remove them with timers: {}.`,
    );
  if (!isObject(timers) || FUNCTIONS.some((name) => typeof timers[name] === 'function'))
    throw invalid('timers must give each timer a name, as in: timers: { expire: { due, run } }');
  for (const [name, timer] of Object.entries(timers)) {
    checkName(name, definition);
    checkFunctions(name, timer);
  }
  checkCommandNames(definition);
}

/** A timer's entry that the upgrade has overtaken would run that command, without a check of `due`. */
function checkCommandNames(definition: AnyDefinition): void {
  for (const former of versionsOf(definition)) {
    const name = timerNamesOf(former).find((each) => Object.hasOwn(definition.commands, each));
    if (name !== undefined)
      throw invalid(
        `The command "${name}" has the name of a timer of version ${versionOf(former)}. Rename the command.`,
      );
  }
}

/** The log could not tell a run from a command, and would refuse that command's retries after the upgrade. */
function checkName(name: string, definition: AnyDefinition): void {
  if (callNamesOf(definition).includes(name))
    throw invalid(`"${name}" is both a timer and a command or query. Rename one of them.`);
  const former = versionsOf(definition).find(({ commands }) => Object.hasOwn(commands, name));
  if (former !== undefined)
    throw invalid(`The timer "${name}" has the name of a command of version ${versionOf(former)}. Rename the timer.`);
}

function checkFunctions(name: string, timer: unknown): void {
  if (!isObject(timer)) throw invalid(`timers.${name} must be an object with the functions due and run.`);
  refuseUnknown(timer, FUNCTIONS, 'field');
  for (const field of FUNCTIONS) {
    if (typeof timer[field] !== 'function' || isAsyncFunction(timer[field]))
      throw invalid(`timers.${name}.${field} must be a synchronous function.`);
  }
}
