/**
 * Where a fault strikes, and the text that names it: `FAULT[:CLIENT[:SUBJECT[:TEST][/PARTITION][@OFFSET]]]`. `@middle`
 * and `@last` are moments.
 */
import { invalid } from '../../base/errors/errors.ts';
import { unknownName } from '../../base/input/known-names.ts';
import { LATER_MOMENTS, type Moment } from './moments.ts';
import { fits } from '../../base/text/wildcards.ts';

export interface Place {
  /** A label of `names.ts`, like `subject`. */
  readonly client: string;
  /** A topic, a group or a transactional id. */
  readonly subject: string;
  /** The key of the only test to hit. If absent, the first test that has the place is hit. */
  readonly test?: string;
  /** Null: whichever comes first. */
  readonly partition: number | null;
  /** Null: the first message. */
  readonly offset: number | null;
  readonly moment: Moment;
}

/** A value of `only` or `skip`. Its names may contain `*`. */
export interface Choice extends Place {
  readonly fault: string;
  readonly text: string;
}

const FORM = /^([^:]+)(?::([^:]*)(?::([^:/@]*)(?::([^:/@]+))?(?:\/(\d{1,9}))?(?:@(?:(\d{1,15})|(middle|last)))?)?)?$/;

export function idOf(fault: string, { client, subject, test, partition, offset, moment }: Place): string {
  const at = moment === 'first' ? offset : moment;
  const position = `${partition === null ? '' : `/${partition}`}${at === null ? '' : `@${at}`}`;
  return `${fault}:${escaped(client)}:${escaped(subject)}${test === undefined ? '' : `:${test}`}${position}`;
}

function escaped(name: string): string {
  return name.replace(/[%:/@,\p{Cc}\p{Cf}]/gu, encodeURIComponent);
}

/** Throws `InvalidArgument`. `known`: the names of all faults. */
export function readChoice(text: string, known: readonly string[]): Choice {
  const [, named, client = '*', subject = '*', test, partition, offset, later] = FORM.exec(text) ?? [];
  const wrongForm = (): Error =>
    invalid(
      `${JSON.stringify(text)} must be FAULT[:CLIENT[:TOPIC[:TEST][/PARTITION[@OFFSET]]]], such as ack-lost:billing:bills.`,
    );
  if (named === undefined) throw wrongForm();
  // `service-killed` stands for several faults, one for each moment of the kill.
  const fault = named === 'service-killed' ? `${named}-*` : named;
  if (!known.some((name) => fits(fault, name))) throw invalid(unknownName(fault, known, 'fault'));
  const number = (digits?: string): number | null => (digits === undefined ? null : Number(digits));
  const moment = LATER_MOMENTS.find((each) => each === later) ?? 'first';
  try {
    const names = { fault, client: decodeURIComponent(client), subject: decodeURIComponent(subject) };
    return {
      ...names,
      ...(test !== undefined && { test }),
      partition: number(partition),
      offset: number(offset),
      moment,
      text,
    };
  } catch {
    throw wrongForm();
  }
}

/** Whether the choice is this very place, as in the command that repeats a failure. */
export function isExactly(choice: Choice, fault: string, place: Place): boolean {
  return (
    choice.fault === fault &&
    choice.client === place.client &&
    choice.subject === place.subject &&
    choice.test === place.test &&
    choice.moment === place.moment
  );
}

/**
 * Whether a choice selects this fault and place. A choice without a moment selects all moments, and one without a test
 * all tests.
 */
export function covers(choice: Choice, fault: string, place: Place): boolean {
  if (choice.moment !== 'first' && choice.moment !== place.moment) return false;
  if (choice.test !== undefined && (place.test === undefined || !fits(choice.test, place.test))) return false;
  return fits(choice.fault, fault) && fits(choice.client, place.client) && fits(choice.subject, place.subject);
}
