/** Turns recorded requests into a trace. Every string that a user has chosen passes through `hide`. */
import type { ClientRequest } from '../../kafka/broker/faults/recorded-requests.ts';
import { createLabeller } from '../places/names.ts';
import type { DrillResult } from '../report.ts';
import { SERVICE_LISTENER } from '../service/service.ts';
import type { Hit, Recording } from '../recording.ts';
import type { Background, Trial } from '../verdicts/verdict.ts';
import { firstDifference } from './difference.ts';
import { bodiesOf, createKeyFinder, isIdle, kindOf, momentOf, textOf, type FindKeys, type Hide } from './events.ts';
import { testEventsOf } from './test-events.ts';
import type { Heading, Lane, Mark, Trace, TraceEvent } from './model.ts';

/** The requests of one run at one cluster. */
export type TracedRun = Pick<Recording, 'requests' | 'endedAt' | 'isCut' | 'tests' | 'calls' | 'serviceStarts'>;

interface Source extends TracedRun {
  /** The first request or call of its run. Programs take different times to start, which would shift two runs apart. */
  readonly startedAt: number;
  readonly isQuiet: boolean;
  /** The cluster's name. Empty if there is only one cluster. */
  readonly cluster: string;
  /** Gives a client the same name in both runs. */
  readonly label: (clientId: string) => string;
}

type Sender = Pick<ClientRequest, 'clientId' | 'listener'>;

/** Limit for the JSON of all bodies. Errors and the requests around the first difference have priority. */
const MAX_BODY_CHARACTERS = 3_000_000;
const NO_DIFFERENCE =
  'None was found in the numbers of messages, in the joins or in the errors, but for the fault itself.';
const NOT_COMPARED = 'The runs are not compared, since a record was cut.';
const ENDINGS = { killed: 'Service killed', stopped: 'Service stopped', frozen: 'Service frozen' };

export function traceOfCommand(title: string, outcome: string, recordings: readonly TracedRun[], hide: Hide): Trace {
  const startedAt = Math.min(...recordings.map(startOf));
  const sources = recordings.map((recording, at) => {
    return {
      ...recording,
      startedAt,
      isQuiet: false,
      cluster: recordings.length > 1 ? `cluster ${at + 1}` : '',
      label: String,
    };
  });
  const heading = { title, outcome, fault: null, evidence: [], remedy: null, replay: null, output: null };
  const { trace } = layOut(sources, Infinity, hide);
  return { ...heading, ...trace, marks: [], difference: null };
}

export function traceOfFailure(
  result: DrillResult,
  { recording, hit }: Trial,
  background: Pick<Background, 'quiet' | 'namings'>,
  hide: Hide,
): Trace {
  const { quiet, namings } = background;
  const sourceOf = (recording: TracedRun, isQuiet: boolean): Source => {
    return { ...recording, startedAt: startOf(recording), isQuiet, cluster: '', label: createLabeller(namings.client) };
  };
  const run = sourceOf(recording, false);
  const usual = sourceOf(quiet, true);
  const found = hit === null || isCut([run, usual]) ? null : firstDifference({ ...recording, hit }, quiet, namings);
  const since = (at: number): number => rounded(at - run.startedAt);
  const { trace, laneOf, eventOf } = layOut([run, usual], since((found ?? hit ?? { at: Infinity }).at), hide);
  const marks = hit === null ? [] : marksOf(hit, recording.endedAt, laneOf(run, hit));
  if (found !== null) {
    const lane = laneOf(recording.requests.includes(found.request) ? run : usual, found.request);
    marks.push({ kind: 'difference', text: 'First difference', from: found.at, to: found.at, lane });
  }
  const text = found?.text ?? (trace.isCut ? NOT_COMPARED : NO_DIFFERENCE);
  return {
    ...headingOf(result, hide),
    ...trace,
    marks: marks.map((mark) => ({ ...mark, from: since(mark.from), to: since(mark.to) })),
    difference: { text: hide(text), event: eventOf(found?.request) },
  };
}

function isCut(recordings: readonly TracedRun[]): boolean {
  return recordings.some((recording) => recording.isCut === true);
}

function startOf({ requests, calls = [], tests = [], endedAt }: TracedRun): number {
  return Math.min(requests[0]?.at ?? endedAt, calls[0]?.at ?? endedAt, tests[0]?.startedAt ?? endedAt);
}

/**
 * Builds the trace's heading. The replay command is already masked, and masking it again would change words such as
 * `test`.
 */
function headingOf({ id, outcome, description, evidence, remedy, replay, output }: DrillResult, hide: Hide): Heading {
  const texts = { title: hide(id), fault: hide(description), evidence: evidence.map(hide), output: hide(output) };
  return { ...texts, outcome: outcome.replace('-', ' '), remedy: remedy && hide(remedy), replay };
}

function marksOf({ at, overAt, killedAt, broker, ended }: Hit, endedAt: number, lane: number | null): Mark[] {
  const moment = (text: string, from: number): Mark => ({ kind: 'fault', text, from, to: from, lane: null });
  return [
    { kind: 'fault', text: overAt === null ? 'Fault, until the end' : 'Fault', from: at, to: overAt ?? endedAt, lane },
    ...(killedAt === null ? [] : [moment(`Broker ${broker} killed`, killedAt)]),
    ...ended.map((end) => moment(ENDINGS[end.how], end.at)),
  ];
}

interface Layout {
  readonly trace: Omit<Trace, keyof Heading | 'marks' | 'difference'>;
  /** The lane of this client, or of its counterpart, in the first run that has it. */
  readonly laneOf: (source: Source, sender: Sender) => number | null;
  readonly eventOf: (request: ClientRequest | undefined) => number;
}

/** `focus`: the time around which requests keep their bodies. */
function layOut(sources: readonly Source[], focus: number, hideAny: Hide): Layout {
  const hidden = new Map<string, string>();
  const hide: Hide = (text) => hidden.get(text) ?? (hidden.set(text, hideAny(text)).get(text) as string);
  const groups = groupByClient(sources);
  const listeners = new Set(groups.map(({ requests }) => requests[0].listener));
  listeners.delete(SERVICE_LISTENER);
  const placeOf = (name: string): string =>
    name === SERVICE_LISTENER ? 'service' : listeners.size > 1 ? hide(name) : '';
  const lanes = groups.map(({ source, requests }): Lane => {
    const [{ clientId, listener, at }] = requests;
    const place = [source.cluster, placeOf(listener)].filter(Boolean).join(', ');
    const last = requests.reduce((latest, { answeredAt }) => Math.max(latest, answeredAt), at);
    const span = { from: rounded(at - source.startedAt), to: rounded(last - source.startedAt) };
    return {
      client: hide(clientId ?? ''),
      place,
      isQuiet: source.isQuiet,
      ...span,
      idle: requests.filter(isIdle).length,
    };
  });
  const finders = new Map(sources.map((source) => [source, createKeyFinder(source)]));
  const shown: Shown[] = groups.flatMap(({ source, requests }, lane) => {
    const words = { hide, findKeys: finders.get(source) as FindKeys };
    const active = requests.filter((request) => !isIdle(request));
    return active.map((request) => ({ request, event: eventFor(request, lane, source.startedAt, words) }));
  });
  for (const source of sources) addLaneOfTest(source, { lanes, shown }, hide);
  shown.sort((one, other) => one.event.at - other.event.at);
  const durationMs = rounded(Math.max(...sources.map(({ startedAt, endedAt }) => endedAt - startedAt)));
  addBodies(shown, Math.min(focus, durationMs), hide);
  return {
    trace: {
      startedAt: sources[0]?.startedAt ?? 0,
      durationMs,
      isCut: isCut(sources),
      lanes,
      events: shown.map(({ event }) => event),
    },
    laneOf(source, sender) {
      const lane = groups.findIndex(({ key }) => key === keyOf(source, sender));
      return lane === -1 ? null : lane;
    },
    eventOf: (wanted) => shown.findIndex(({ request }) => request !== null && request === wanted),
  };
}

interface Shown {
  /** Null: the test itself did it. */
  readonly request: ClientRequest | null;
  event: TraceEvent;
}

/** Adds a lane for the test itself, unless it used no helper, launcher or service. */
function addLaneOfTest(source: Source, { lanes, shown }: { lanes: Lane[]; shown: Shown[] }, hide: Hide): void {
  const { startedAt, endedAt, isQuiet, cluster } = source;
  const events = testEventsOf(source, hide);
  if (events.length === 0) return;
  const lane = lanes.length;
  lanes.push({ client: 'The test', place: cluster, isQuiet, from: 0, to: rounded(endedAt - startedAt), idle: 0 });
  // The first start of a service precedes all else.
  for (const event of events)
    shown.push({ request: null, event: { ...event, at: rounded(Math.max(0, event.at - startedAt)), lane } });
}

interface Group {
  readonly key: string;
  readonly source: Source;
  readonly requests: [ClientRequest, ...ClientRequest[]];
}

function keyOf({ cluster, label }: Source, { listener, clientId }: Sender): string {
  return `${cluster} ${listener} ${label(clientId ?? '')}`;
}

function groupByClient(sources: readonly Source[]): Group[] {
  const groups = new Map<string, Group[]>();
  for (const source of sources) {
    for (const request of source.requests) {
      const key = keyOf(source, request);
      const known = groups.get(key) ?? [];
      const own = known.find((group) => group.source === source);
      if (own === undefined) groups.set(key, [...known, { key, source, requests: [request] }]);
      else own.requests.push(request);
    }
  }
  return [...groups.values()].flat();
}

function eventFor(
  request: ClientRequest,
  lane: number,
  startedAt: number,
  { hide, findKeys }: { hide: Hide; findKeys: FindKeys },
): TraceEvent {
  const { api, broker, connection, at, answeredAt, fault } = request;
  const kind = kindOf(request);
  const text = textOf(request, hide, findKeys);
  const ms = rounded(answeredAt - at);
  const event = { at: rounded(momentOf(request) - startedAt), ms, lane, kind, api, broker, connection, text };
  return fault === null ? event : { ...event, isHit: true };
}

function addBodies(shown: Shown[], focus: number, hide: Hide): void {
  const distance = ({ at, kind }: TraceEvent): number => Math.abs(at - focus) / (kind === 'error' ? 1_000 : 1);
  let left = MAX_BODY_CHARACTERS;
  for (const each of shown.toSorted((one, other) => distance(one.event) - distance(other.event))) {
    const bodies = each.request === null ? undefined : bodiesOf(each.request, hide);
    if (bodies === undefined) continue;
    left -= bodies[0].length + bodies[1].length;
    if (left < 0) return;
    each.event = { ...each.event, bodies };
  }
}

function rounded(ms: number): number {
  return Math.round(ms * 10) / 10;
}
