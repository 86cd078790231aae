/**
 * Which places the lines of known failures stand for. A line must fit on every machine, and after a library's upgrade.
 */
import { FAULTS } from '../faults/list.js';
import { fits } from '../../text/wildcards.js';
import { covers, isExactly, readChoice, type Choice } from '../places/places.js';
import type { DrillResult } from '../report.js';

const NAMES = FAULTS.map(({ name }) => name);
/** An id may have a `#` too, as in `orders-*#2`, but rarely after a blank. */
const REMARK = /\s+#.*/;
/** Also an IP address. */
const VERSION = /(?<![\d.])\d+(?:\.\d+)+(?:[-+.]?(?:rc|a|b|alpha|beta|dev|post|SNAPSHOT)\.?\d*)*/g;

/** Throws `InvalidArgument` if the line is no id, with or without a remark. */
export function checkKnown(line: string): void {
  if (choicesIn(line).length === 0) readChoice(line.replace(REMARK, ''), NAMES);
}

/** The client id with `*` for the name of this host and for versions. */
function portableClient(client: string, host: string): string {
  const names = [host, host.split('.')[0] ?? ''].filter(Boolean).map((name) => name.replace(/\W/g, '\\$&'));
  const ofHost = new RegExp(`(?<![a-z\\d])(?:${names.join('|')})(?![a-z\\d])`, 'gi');
  return (names.length === 0 ? client : client.replace(ofHost, '*')).replace(VERSION, '*');
}

export class KnownFailures {
  readonly #lines: ReadonlyMap<string, (place: Choice) => boolean>;
  readonly #places: readonly Choice[];

  /** `places`: the ids of all that the test has. */
  constructor(lines: readonly string[], places: readonly string[], host: string) {
    this.#places = places.flatMap(choiceOf);
    const meaningOf = (choice: Choice): ((place: Choice) => boolean) => {
      const isNamed = (place: Choice): boolean =>
        isExactly(choice, place.fault, place) && choice.offset === place.offset;
      // A `*` is also part of the labels of random names. So a line that names a place in full means only that one.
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
    this.#lines = new Map(
      lines.map((line) => {
        const meanings = choicesIn(line).map(meaningOf);
        return [line, (place) => meanings.some((means) => means(place))];
      }),
    );
  }

  /** A line stands for its place in any partition, since the plan may choose another one in each drill. */
  has(id: string): boolean {
    return choiceOf(id).some((place) => [...this.#lines.values()].some((means) => means(place)));
  }

  /** The lines whose places have all passed, and those that stand for no place of the test. */
  goneAfter(results: readonly DrillResult[]): string[] {
    const tried = results.flatMap(({ id, outcome, runs }) =>
      runs === 0 ? [] : choiceOf(id).map((place) => ({ place, outcome })),
    );
    return [...this.#lines].flatMap(([line, means]) => {
      const [{ moment, offset } = { moment: 'first', offset: null } as const] = choicesIn(line);
      const meant = this.#places.map((place) => ({ ...place, moment, offset })).filter(means);
      const own = tried.filter(({ place }) => means(place));
      const isTried = (place: Choice): boolean => own.some((each) => isExactly(place, each.place.fault, each.place));
      // A drill tries either the places of single tests or the others.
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

function choiceOf(id: string): Choice[] {
  try {
    return [readChoice(id, NAMES)];
  } catch {
    return [];
  }
}
