/** Finds the places of all faults in the records of the quiet runs, and keeps those that the user has chosen. */
import { invalid } from '../../base/errors/errors.ts';
import type { Fault } from '../faults/fault.ts';
import { laterMomentsAt, requestAt } from '../places/moments.ts';
import { createLabeller, labelOf, recordNaming, type Naming } from '../places/names.ts';
import { fits } from '../../base/text/wildcards.ts';
import { covers, idOf, isExactly, type Choice, type Place } from '../places/places.ts';
import type { Owns } from '../service/service.ts';
import type { RequestKind, PlaceRequests, Occurrence } from '../places/request-kinds.ts';
import { byTest, keysOfTests, testNameAt, timeOfWork } from '../places/test-spans.ts';
import { textIn, type Recording } from '../recording.ts';

export type QuietRuns = readonly [Recording, Recording];
export type Namings = Readonly<Record<'client' | 'test' | RequestKind['subject'], Naming>>;

export interface Selection {
  readonly clients: readonly string[];
  readonly only: readonly Choice[];
  readonly skip: readonly Choice[];
  /** Whether to include optional faults and later moments. */
  readonly isAll: boolean;
  /** Each test has places of its own. */
  readonly isEachTest?: boolean;
  /** Restricts places to the service's requests. Absent if the drill has no service. */
  readonly owns?: Owns | undefined;
}

export interface Step {
  readonly fault: Fault;
  readonly place: Place;
  readonly placeRequests: PlaceRequests;
  /** Whether the user named exactly this place. */
  readonly isReplay: boolean;
}

/** A fault that cannot be injected. */
export interface Gap {
  readonly fault: string;
  readonly reason: string;
}

export interface Plan {
  readonly namings: Namings;
  readonly steps: readonly Step[];
  readonly gaps: readonly Gap[];
  /** The steps that are in scope but not planned. Each fault and place is listed once, with the moment 'first'. */
  readonly unchosen: readonly Step[];
  /** The ids of all places that the test has, of any client. */
  readonly places: readonly string[];
}

interface Found {
  readonly place: Place;
  /** One for each quiet run that had the place. */
  readonly inQuietRuns: readonly [PlaceRequests, ...PlaceRequests[]];
}

const MAX_LISTED = 12;

/** Throws `InvalidArgument` if there is nothing to drill, or if the selection names what the test does not have. */
export function planDrill(all: readonly Fault[], quiet: QuietRuns, selection: Selection, brokers: number): Plan {
  const { owns } = selection;
  const faults = all.filter(({ needsService }) => needsService !== true || owns !== undefined);
  const namings = namingsOf(quiet);
  const isChosenClient = clientFilter(quiet, namings.client, selection.clients);
  const isDrilled = ({ place }: Found): boolean => isChosenClient(place.client);
  if (selection.isEachTest === true && quiet.every(({ tests = [] }) => tests.length === 0))
    throw invalid(
      "--each-test needs tests that get their cluster from one of Conclave's launchers, which mark where each test begins.",
    );
  const found = new Map<RequestKind, Found[]>();
  for (const { requestKind } of faults) {
    if (!found.has(requestKind)) found.set(requestKind, findPlaces(requestKind, quiet, namings, owns));
  }
  if (found.values().every((places) => !places.some(isDrilled))) {
    const who = selection.clients.length > 0 ? 'The chosen clients' : `The ${owns ? 'service' : 'test'}'s clients`;
    throw invalid(`${who} connect, but neither write nor read a message, so there is nothing to drill.`);
  }
  const everywhere = faults.flatMap(
    (fault) => placeFault(fault, found.get(fault.requestKind) ?? [], brokers, selection).steps,
  );
  const parts = faults.map((fault) =>
    placeFault(fault, found.get(fault.requestKind)?.filter(isDrilled) ?? [], brokers, selection),
  );
  const steps = chosen(
    parts.flatMap((part) => part.steps),
    selection,
  );
  const gaps = parts.flatMap(({ fault, reason }) =>
    reason !== null && isWanted(fault, selection) ? [{ fault: fault.name, reason }] : [],
  );
  if (steps.length + gaps.length === 0) throw invalid('Every fault is skipped, so there is nothing to drill.');
  const openId = ({ fault, place }: Step): string =>
    idOf(fault.name, { ...place, partition: null, offset: null, moment: 'first' });
  const tried = new Set(steps.map(openId));
  const unchosen = everywhere.filter(
    (step) => step.place.moment === 'first' && isInScope(step, selection) && !tried.has(openId(step)),
  );
  return { namings, steps, gaps, unchosen, places: everywhere.map(openId) };
}

/**
 * The name of the test that the step would have hit in a quiet run. Null if there is none, or no launcher has marked
 * it.
 */
export function testOfStep({ fault, place, placeRequests }: Step): string | null {
  const request = requestAt(fault.requestKind, placeRequests, fault.moments === undefined ? place.moment : 'first');
  return request === undefined ? null : testNameAt(placeRequests.recording, timeOfWork(request));
}

function namingsOf([first, second]: QuietRuns): Namings {
  const update = (names: (recording: Recording) => string[]): Naming => recordNaming(names(first), names(second));
  const field = (name: string): Naming => update(({ requests }) => requests.map((request) => textIn(request, name)));
  return {
    client: update(({ requests }) => requests.map(({ clientId }) => clientId ?? '')),
    test: update(({ tests = [] }) => tests.map(({ name }) => name)),
    topic: update(({ topics }) => topics.map(({ name }) => name)),
    group: field('groupId'),
    transactionalId: field('transactionalId'),
  };
}

/** Returns a function that says whether the client with a label is one of those that the user has chosen. */
export function clientFilter(quiet: QuietRuns, naming: Naming, wanted: readonly string[]): (label: string) => boolean {
  if (wanted.length === 0) return () => true;
  const ids = [...new Set(quiet.flatMap(({ requests }) => requests.map(({ clientId }) => clientId ?? '')))];
  const labels = wanted.flatMap((pattern) => {
    const meant = ids.filter((id) => fits(pattern, id) || pattern === labelOf(naming, id));
    if (meant.length > 0) return meant.map((id) => labelOf(naming, id));
    const known = listed(ids.map((id) => JSON.stringify(labelOf(naming, id))));
    throw invalid(`No client has the id ${JSON.stringify(pattern)}. The test has ${known}.`);
  });
  return (label) => labels.includes(label);
}

/**
 * Returns a function that labels subject names. Topics are numbered in creation order, and other subjects in the order
 * of their first request.
 */
export function labellerFor(
  requestKind: RequestKind,
  namings: Namings,
  { topics }: Pick<Recording, 'topics'>,
): (name: string) => string {
  const label = createLabeller(namings[requestKind.subject]);
  if (requestKind.subject === 'topic') for (const { name } of topics) label(name);
  return label;
}

function findPlaces(requestKind: RequestKind, quiet: QuietRuns, namings: Namings, owns: Owns = () => true): Found[] {
  const found = new Map<string, Found>();
  const add = (place: Place, placeRequests: PlaceRequests): void => {
    const key = idOf('', place);
    found.set(key, { place, inQuietRuns: [placeRequests, ...(found.get(key)?.inQuietRuns ?? [])] });
  };
  for (const recording of quiet) {
    const label = labellerFor(requestKind, namings, recording);
    const requests = recording.requests.filter(owns);
    const all = requestKind.occurrences({ ...recording, requests });
    for (const { place, occurrences } of byPlace(all, namings, (_, subject) => label(subject)))
      add(place, placeRequestsOf(requestKind, occurrences, recording, requests));
    const labelOfTest = createLabeller(namings.test);
    const keys = keysOfTests((recording.tests ?? []).map(({ name }) => labelOfTest(name)));
    const requestsByTest = byTest(requests, recording, (request) => request);
    for (const [name, inTest] of byTest(all, recording, ({ request }) => request)) {
      const test = labelOfTest(name);
      for (const { place, occurrences } of byPlace(inTest, namings, labellerInTest(requestKind, namings)))
        add(
          { ...place, test: keys.get(test) ?? '' },
          { ...placeRequestsOf(requestKind, occurrences, recording, requestsByTest.get(name) ?? []), test },
        );
    }
  }
  return [...found.values()];
}

/**
 * Returns a function that labels the topics, groups or transactional ids within one test. They are numbered per client,
 * in the order of their first request, so that the labels do not depend on the order of the tests.
 */
export function labellerInTest(
  requestKind: RequestKind,
  namings: Namings,
): (client: string, subject: string) => string {
  const labellers = new Map<string, (name: string) => string>();
  return (client, subject) => {
    const label = labellers.getOrInsertComputed(client, () => createLabeller(namings[requestKind.subject]));
    return label(subject);
  };
}

function byPlace(
  occurrences: readonly Occurrence[],
  namings: Namings,
  label: (client: string, subject: string) => string,
): Iterable<{ place: Place; occurrences: Occurrence[] }> {
  const entries = new Map<string, { place: Place; occurrences: Occurrence[] }>();
  for (const occurrence of occurrences) {
    const client = labelOf(namings.client, occurrence.request.clientId ?? '');
    const subject = label(client, occurrence.subject);
    const place = { client, subject, partition: null, offset: null, moment: 'first' } as const;
    const entry = entries.getOrInsertComputed(idOf('', place), () => ({ place, occurrences: [] as Occurrence[] }));
    entry.occurrences.push(occurrence);
  }
  return entries.values();
}

function placeRequestsOf(
  requestKind: RequestKind,
  occurrences: readonly Occurrence[],
  recording: Recording,
  own: PlaceRequests['own'],
): PlaceRequests {
  const { topics, keys } = recording;
  const messages = new Map<number | null, number>();
  for (const occurrence of occurrences)
    messages.set(occurrence.partition, (messages.get(occurrence.partition) ?? 0) + occurrence.messages);
  const topic =
    requestKind.subject === 'topic' ? topics.findLast(({ name }) => name === occurrences[0]?.subject) : undefined;
  return { occurrences, recording, own, messages, topic, keys: keys.get(topic?.name ?? '') ?? [] };
}

function placeFault(
  fault: Fault,
  found: readonly Found[],
  brokers: number,
  selection: Selection,
): { fault: Fault; steps: Step[]; reason: string | null } {
  const obstacleAt = ({ inQuietRuns: [first] }: Found): string | null =>
    fault.needsBrokers === true && brokers < 2 ? 'the cluster has only one broker' : (fault.obstacle?.(first) ?? null);
  const steps = found
    .filter((each) => obstacleAt(each) === null)
    .flatMap(({ place, inQuietRuns }) => {
      const [placeRequests] = inQuietRuns;
      const partition = fault.choosesPartition === true ? busiestPartition(inQuietRuns) : null;
      const later = (fault.moments?.(placeRequests) ?? laterMomentsAt(fault.requestKind, placeRequests)).map(
        (moment) => ({ ...place, moment }),
      );
      return [{ ...place, partition }, ...later].map((each) => ({
        fault,
        place: each,
        placeRequests,
        isReplay: false,
      }));
    });
  const first = found.find(({ place }) => (place.test !== undefined) === (selection.isEachTest === true)) ?? found[0];
  const reason = first === undefined ? fault.requestKind.absence : obstacleAt(first);
  return { fault, steps, reason: steps.some((step) => isInScope(step, selection)) ? null : reason };
}

/** The partition with the most messages. Null if there is only one, or if it differs between the quiet runs. */
function busiestPartition([one, other]: Found['inQuietRuns']): number | null {
  const counts = [...one.messages].sort(([a, ofA], [b, ofB]) => ofB - ofA || (a ?? 0) - (b ?? 0));
  const isStable = other?.messages.size === counts.length && counts.every(([at, n]) => other.messages.get(at) === n);
  return isStable && counts.length > 1 ? (counts[0]?.[0] ?? null) : null;
}

function chosen(all: readonly Step[], selection: Selection): Step[] {
  const { only, skip, isAll } = selection;
  const isKept = ({ fault, place }: Step): boolean => !skip.some((choice) => covers(choice, fault.name, place));
  const named = only.flatMap((choice) => {
    const namesTest = choice.test !== undefined;
    const open = all.filter((step) => (namesTest ? step.place.test !== undefined : isInScope(step, selection)));
    const isForEachTest = selection.isEachTest === true && !namesTest;
    const exact = isForEachTest ? [] : open.filter(({ fault, place }) => isExactly(choice, fault.name, place));
    const usual = exact.length > 0 ? exact : open.filter((step) => isChosen(choice, step, isAll));
    // `service-killed` also reaches a service that has places only for the optional kills.
    const meant = usual.some(isKept) ? usual : [...usual, ...open.filter((step) => isChosenCrash(choice, step))];
    if (meant.length === 0 && !isGeneral(choice)) throw noSuchPlace(choice, open);
    return meant.map((step) => movedTo(choice, { ...step, isReplay: exact.length > 0 }));
  });
  const isUsual = ({ fault, place }: Step): boolean => fault.isOptional !== true && place.moment === 'first';
  const wanted = only.length > 0 ? named : all.filter((step) => isInScope(step, selection) && (isAll || isUsual(step)));
  const kept = wanted.filter(isKept);
  // Steps at the first message run before steps at a middle or last message.
  const ordered = kept.toSorted((a, b) => Number(a.place.moment !== 'first') - Number(b.place.moment !== 'first'));
  return [...new Map(ordered.map((step) => [idOf(step.fault.name, step.place), step])).values()];
}

/** With `isEachTest`, a place without a test is kept only if it lies between tests, as in a set-up. */
function isInScope(step: Step, { isEachTest = false }: Selection): boolean {
  if (step.place.test !== undefined) return isEachTest;
  return !isEachTest || testOfStep(step) === null;
}

function isChosen(choice: Choice, { fault, place }: Step, isAll: boolean): boolean {
  const isNamed = (fault.isOptional !== true || choice.fault === fault.name) && place.moment === choice.moment;
  return covers(choice, fault.name, place) && (isAll || isNamed);
}

function isChosenCrash(choice: Choice, { fault, place }: Step): boolean {
  return fault.needsService === true && place.moment === choice.moment && covers(choice, fault.name, place);
}

function movedTo({ partition, offset, text }: Choice, step: Step): Step {
  const isOpen = partition === null && offset === null;
  if (isOpen && !step.isReplay) return step;
  if (isOpen || step.fault.requestKind.api.includes('Produce'))
    return { ...step, place: { ...step.place, partition, offset } };
  throw invalid(`${text}: Only write faults take a partition or an offset.`);
}

function isGeneral({ client, subject, test }: Choice): boolean {
  return client === '*' && subject === '*' && test === undefined;
}

function isWanted({ name, isOptional, requestKind }: Fault, { only, skip, isAll }: Selection): boolean {
  if (skip.some((choice) => isGeneral(choice) && fits(choice.fault, name))) return false;
  if (requestKind.isRare === true || (isOptional === true && !isAll)) return only.some(({ fault }) => fault === name);
  return only.length === 0 || only.some((choice) => isGeneral(choice) && fits(choice.fault, name));
}

function noSuchPlace(choice: Choice, all: readonly Step[]): Error {
  const ids = all.filter(({ fault }) => fits(choice.fault, fault.name)).map((s) => idOf(s.fault.name, s.place));
  return invalid(
    `The test has no place ${choice.text}. It has ${ids.length === 0 ? 'none for this fault' : listed(ids)}.`,
  );
}

function listed(texts: readonly string[]): string {
  const distinct = [...new Set(texts)];
  const more = distinct.length > MAX_LISTED ? ` and ${distinct.length - MAX_LISTED} more` : '';
  return distinct.slice(0, MAX_LISTED).join(', ') + more;
}
