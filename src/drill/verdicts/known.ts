/** Matches the lines of known failures to places. A line must match on every machine, and after a library upgrade. */
import { FAULTS } from '../faults/list.ts';
import { fits } from '../../base/text/wildcards.ts';
import { covers, isExactly, readChoice, type Choice } from '../places/places.ts';
import type { DrillResult } from '../report.ts';

const NAMES = FAULTS.map(({ name }) => name);
/** Matches a trailing comment. An id may contain `#` too, as in `orders-*#2`, but rarely after a space. */
const REMARK = /\s+#.*/;
const MAX_ID_LENGTH = 1_000;
/** Matches a version number, and also an IP address. */
const VERSION = /(?<![\d.])\d+(?:\.\d+)+(?:[-+.]?(?:rc|a|b|alpha|beta|dev|post|SNAPSHOT)\.?\d*)*/g;

/** Throws `InvalidArgument` unless the line is an id, optionally followed by a comment. */
export function checkKnown(line: string): void {
  if (choicesIn(line).length + shortenings(line).length === 0) readChoice(line.replace(REMARK, ''), NAMES);
}

/** The client id with `*` for the name of this host and for versions. */
function portableClient(client: string, host: string): string {
  const names = [host, host.split('.')[0] ?? ''].filter(Boolean).map((name) => name.replace(/\W/g, '\\$&'));
  const ofHost = new RegExp(`(?<![a-z\\d])(?:${names.join('|')})(?![a-z\\d])`, 'gi');
  return (names.length === 0 ? client : client.replace(ofHost, '*')).replace(VERSION, '*');
}

export class KnownFailures {
  readonly #lines: ReadonlyMap<string, (place: Choice) => boolean>;
  readonly #choices: ReadonlyMap<string, readonly Choice[]>;
  readonly #places: readonly Choice[];

  /** `places` holds the ids of all places in the test. */
  constructor(lines: readonly string[], places: readonly string[], host: string) {
    this.#places = places.flatMap(choiceOf);
    const meaningOf = (choice: Choice): ((place: Choice) => boolean) => {
      const isNamed = (place: Choice): boolean =>
        isExactly(choice, place.fault, place) && choice.offset === place.offset;
      // Labels of random names contain `*` too, so a line that equals a place's id matches only that place.
      if (this.#places.some((place) => isExactly({ ...choice, moment: 'first' }, place.fault, place))) return isNamed;
      const isPattern = [choice.fault, choice.client, choice.subject, choice.test ?? ''].some((name) =>
        name.includes('*'),
      );
      return (place) => {
        const portable = portableClient(place.client, host);
        const client = portable !== place.client && fits(portable, choice.client) ? choice.client : place.client;
        return isPattern ? covers(choice, place.fault, { ...place, client }) : isNamed({ ...place, client });
      };
    };
    const hasPlace = (choice: Choice): boolean => {
      const means = meaningOf(choice);
      return this.#places.some((place) => means({ ...place, moment: choice.moment, offset: choice.offset }));
    };
    // A name may contain a space or `#`, so the end of a line counts as a comment only if the whole line matches no
    // place.
    const choicesOf = (line: string): Choice[] =>
      choicesIn(line).some(hasPlace) ? choicesIn(line) : shortenings(line).filter(hasPlace).slice(0, 1);
    this.#choices = new Map(lines.map((line) => [line, choicesOf(line)]));
    this.#lines = new Map(
      Array.from(this.#choices, ([line, choices]) => {
        const meanings = [...choices, ...choicesIn(line)].map(meaningOf);
        return [line, (place) => meanings.some((means) => means(place))];
      }),
    );
  }

  /**
   * Whether this place is a known failure. The partition is ignored, since the plan may choose a different one in each
   * drill.
   */
  has(id: string): boolean {
    return choiceOf(id).some((place) => this.#lines.values().some((means) => means(place)));
  }

  /** The lines whose places have all passed, and those that stand for no place of the test. */
  goneAfter(results: readonly DrillResult[]): string[] {
    const tried = results.flatMap(({ id, outcome, runs }) =>
      runs === 0 ? [] : choiceOf(id).map((place) => ({ place, outcome })),
    );
    return [...this.#lines].flatMap(([line, means]) => {
      const [{ moment, offset } = { moment: 'first', offset: null } as const] = this.#choices.get(line) ?? [];
      const meant = this.#places.map((place) => ({ ...place, moment, offset })).filter(means);
      const own = tried.filter(({ place }) => means(place));
      const isTried = (place: Choice): boolean => own.some((each) => isExactly(place, each.place.fault, each.place));
      // A drill tries either per-test places or places without a test, so only the kind that it tried is expected.
      const isOfTest = ({ test }: Choice): boolean => test !== undefined;
      const due = meant.filter(
        (place) => own.length === 0 || own.some((each) => isOfTest(each.place) === isOfTest(place)),
      );
      return due.every(isTried) && own.every(({ outcome }) => outcome === 'passed') ? line : [];
    });
  }
}

function choicesIn(line: string): Choice[] {
  return [...new Set([line.replace(REMARK, ''), line])].flatMap(choiceOf);
}

/** The ids with a subject that the line begins with, before a blank or a `#`. The longest comes first. */
function shortenings(line: string): Choice[] {
  const ids = Array.from(line.slice(0, MAX_ID_LENGTH).matchAll(/(?<!\s)\s|#/g), ({ index }) => line.slice(0, index));
  // The `#2` that numbers a random name is not a comment.
  const isNumbered = (id: string): boolean => id.includes('*') && /^#\d+(?![^\s#:/@])/.test(line.slice(id.length));
  return ids.reverse().flatMap((id) => (id.split(':').length > 2 && !isNumbered(id) ? choiceOf(id) : []));
}

function choiceOf(id: string): Choice[] {
  try {
    return [readChoice(id, NAMES)];
  } catch {
    return [];
  }
}
