/** Injects one fault in one run: disturbs the requests at the fault's place, and records when it struck. */
import { must } from '../../base/errors/assert.ts';
import type { CaughtRequest } from '../../kafka/broker/faults/fault-messages.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { RequestFault, RequestRecord } from '../../cluster/kafka/faults/disturbed-requests.ts';
import { ClusterError } from '../../base/errors/errors.ts';
import { Date } from '../../base/time/real-time.ts';
import type { MetadataStore } from '../../metadata/store/metadata-store.ts';
import { MAX_DELAY_MS } from '../../consensus/client/start-options.ts';
import type { Caught, FaultContext, FiredFault, RecordedCluster, Disturbance } from '../faults/fault.ts';
import { createMeter, thresholdOf, type Moment } from '../places/moments.ts';
import { createLabeller, labelOf } from '../places/names.ts';
import { labellerFor, labellerInTest, type Namings, type Step } from '../plan/plan.ts';
import type { Owns, Service } from '../service/service.ts';
import type { PlaceRequests, Occurrence } from '../places/request-kinds.ts';
import { sleep } from '../../base/time/sleep.ts';
import { Supervisor } from '../service/supervisor.ts';
import type { TestMarks } from './test-marks.ts';
import { timeOfWork } from '../places/test-spans.ts';
import type { TopicWatch } from './topic-watch.ts';
import type { Hit } from '../recording.ts';

/** A Fetch that already waits at a broker escapes a new disturbance. Clients let it wait for 500 ms by default. */
const WAITING_FETCH_MS = 600;

export interface Assignment {
  readonly step: Step;
  readonly namings: Namings;
  readonly outageMs: number;
}

export class Injection implements FaultContext {
  readonly cluster: Cluster;
  readonly store: MetadataStore;
  readonly record: RequestRecord;
  readonly placeRequests: PlaceRequests;
  readonly moment: Moment;
  readonly outageMs: number;
  readonly wait: FaultContext['wait'];
  readonly planted: FaultContext['planted'] = [];
  readonly owns: Owns | null;
  unmet: string | null = null;
  hit: Hit | null = null;
  /** Why the fault could not be completed while the test ran. */
  problem: string | null = null;
  readonly #assignment: Assignment;
  readonly #supervisor: Supervisor | null;
  readonly #topics: TopicWatch;
  readonly #label: (subject: string) => string;
  readonly #ended = new AbortController();
  /** What must settle before the cluster is used again. */
  readonly #running: Promise<unknown>[] = [];
  readonly #handles: FiredFault['handle'][] = [];
  #onNewTopic: (name: string, partitions: number) => void = () => undefined;
  #armed = Promise.withResolvers<void>();
  /** This field and the next restrict a place to its test. */
  #isInTest: () => boolean = () => true;
  #since = 0;

  constructor(
    { cluster, store, record }: RecordedCluster,
    topics: TopicWatch,
    assignment: Assignment,
    service: Service | null,
  ) {
    this.#supervisor = service && new Supervisor(cluster, record, service);
    this.owns = service?.owns ?? null;
    this.cluster = cluster;
    this.store = store;
    this.record = record;
    this.placeRequests = assignment.step.placeRequests;
    this.moment = assignment.step.place.moment;
    this.outageMs = assignment.outageMs;
    this.wait = { signal: this.#ended.signal, timeoutMs: MAX_DELAY_MS };
    this.#assignment = assignment;
    this.#topics = topics;
    const { fault, place } = assignment.step;
    const inTest = labellerInTest(fault.requestKind, assignment.namings);
    this.#label =
      place.test === undefined
        ? labellerFor(fault.requestKind, assignment.namings, topics)
        : (name) => inTest(place.client, name);
    // In a test, a topic with a random name is recognized only by the requests for it.
    const isTopic = (name: string): boolean =>
      place.test === undefined ? this.#isSubject(name) : name === place.subject && this.#isInTest();
    topics.onTopic = ({ name, numPartitions }) => {
      if (fault.requestKind.subject === 'topic' && isTopic(name)) this.#onNewTopic(name, numPartitions);
    };
  }

  get supervisor(): Supervisor {
    return must(this.#supervisor ?? undefined, 'a service');
  }

  /** The fault's outcome so far. */
  outcome(): { hit: Hit | null; problem: string | null; remarks: string[] } {
    const { ended = [], remarks = [] } = this.#supervisor ?? {};
    const hit = this.unmet === null && this.hit !== null ? { ...this.hit, ended: [...ended] } : null;
    return { hit, problem: this.unmet ?? this.problem, remarks: [...remarks] };
  }

  /**
   * Resolves once the command may start. A place in one test is disturbed only when that test begins, and the test
   * waits until the disturbance is in force.
   */
  async begin(tests?: TestMarks): Promise<void> {
    if (this.placeRequests.test === undefined || tests === undefined) return this.#arm();
    const { namings, step } = this.#assignment;
    const label = createLabeller(namings.test);
    tests.onBegin = async (name) => {
      if (label(name) !== this.placeRequests.test || this.wait.signal.aborted) return;
      this.#isInTest = () => tests.running.includes(name);
      this.#since = Date.now();
      await this.#arm();
      if (step.fault.requestKind.api.includes('Fetch')) await this.#track(this.sleep(WAITING_FETCH_MS));
    };
  }

  async #arm(): Promise<void> {
    this.#armed = Promise.withResolvers();
    const injected = this.#assignment.step.fault.inject(this).then(() => {
      if (!this.wait.signal.aborted) this.markOver(Date.now());
    });
    const earlier = [...this.#running];
    await Promise.race([this.#armed.promise, this.#track(injected)]);
    await Promise.all(earlier);
  }

  async end(): Promise<void> {
    this.#ended.abort();
    for (const handle of this.#handles) handle.end();
    await Promise.all(this.#running);
  }

  async watch(disturbance: Disturbance): Promise<FiredFault> {
    const { request, handle } = await this.#set(() => this.#faultOf(disturbance));
    return { request: this.#caught(request) ?? { ...request, subject: '' }, handle };
  }

  intercept({ when, ...rest }: RequestFault): ReturnType<FaultContext['intercept']> {
    return this.#set(() => ({
      ...rest,
      when: (each) => this.#isInTest() && this.supervisor.owns(each) && (when?.(each) ?? true),
    }));
  }

  async occurrences(): Promise<Occurrence[]> {
    const { fault, placeRequests } = this.#assignment.step;
    const occurrences = fault.requestKind.occurrences({
      ...placeRequests.recording,
      requests: await this.supervisor.requests(),
    });
    return occurrences.filter(
      ({ request, subject }) =>
        timeOfWork(request) >= this.#since && this.#isInTest() && this.#isClient(request) && this.#isSubject(subject),
    );
  }

  async #set(faultOf: () => RequestFault): ReturnType<FaultContext['intercept']> {
    for (;;) {
      const handle = await this.cluster.disturbRequests(faultOf());
      this.#handles.push(handle);
      this.#armed.resolve();
      try {
        return { request: await handle.fired(this.wait), handle };
      } catch (error) {
        // Many tests begin with a reset, which ends the disturbance. It is then set again.
        if (this.wait.signal.aborted || handle.hits > 0 || handle.left > 0) throw error;
      }
    }
  }

  async strike(disturbance: Disturbance): Promise<FiredFault> {
    const { hold } = disturbance;
    const { promise: held, resolve: done } = Promise.withResolvers<unknown>();
    // Reporting a hit takes a moment. The request is held until then, or the test could fail before the fault counts.
    const { promise: marked, resolve: onMarked } = Promise.withResolvers<void>();
    const fired = await this.watch({
      ...disturbance,
      ...(hold !== undefined && {
        hold(request) {
          done(hold(request));
          return Promise.all([held, marked]);
        },
      }),
    }).finally(onMarked);
    this.mark(fired, this.#assignment.step.fault.requestKind.subject === 'group' ? fired.request.subject : null);
    if (hold !== undefined) await held;
    return fired;
  }

  mark({ request, handle }: Parameters<FaultContext['mark']>[0], group: string | null): void {
    const { broker, clientId, listener, subject } = request;
    // A Fetch may have been waiting for a long time, so its hit is dated now instead of at its arrival.
    const at = request.api === 'Fetch' ? Date.now() : request.at;
    const { planted } = this;
    const later = { overAt: null, killedAt: null, ended: [] };
    this.hit = { at, faultId: handle.id, broker, clientId, listener, subject, group, planted, ...later };
  }

  markKilled(): void {
    if (this.hit !== null) this.hit = { ...this.hit, killedAt: Date.now() };
  }

  markFirstRefusedLookup(at: number): void {
    if (this.hit !== null) this.hit = { ...this.hit, firstRefusedLookupAt: at };
  }

  markOver(at: number): void {
    if (this.hit?.overAt === null) this.hit = { ...this.hit, overAt: Math.max(at, this.hit.at) };
  }

  onTopic(act: (name: string, partitions: number) => Promise<void>): void {
    const actIfThere = async (name: string, partitions: number): Promise<void> => {
      // `TopicWatch` also lists topics that earlier tests have deleted, so check that this one still exists.
      if (this.placeRequests.test === undefined || (await this.store.getTopic(name)) !== undefined)
        await act(name, partitions);
    };
    this.#onNewTopic = (name, partitions) => void this.#track(actIfThere(name, partitions));
    for (const topic of this.#topics.topics) this.#topics.onTopic(topic);
  }

  sleep(ms: number): Promise<void> {
    return sleep(ms, this.wait.signal);
  }

  #faultOf({ when, hold, ...effects }: Disturbance): RequestFault {
    const { namings, step } = this.#assignment;
    const { client, subject, partition, offset } = step.place;
    const { requestKind } = step.fault;
    const isDue = this.#timer();
    return {
      api: requestKind.api,
      // Selecting by known names keeps other requests from being routed through this thread.
      ...(client !== '' && namings.client.stable.has(client) && { clientId: client }),
      ...(namings[requestKind.subject].stable.has(subject) && { [requestKind.subject]: subject }),
      ...(partition !== null && { partition }),
      ...(offset !== null && { offset }),
      ...effects,
      when: (request) => {
        const caught = this.#caught(request);
        return caught !== null && isDue(caught) && (when?.(caught) ?? true);
      },
      ...(hold !== undefined && { hold: (request) => hold(this.#caught(request) ?? { ...request, subject }) }),
    };
  }

  /** Returns a function that takes each request at the place, and says whether the fault's moment has come. */
  #timer(): (request: Caught) => boolean {
    const { fault, placeRequests } = this.#assignment.step;
    const threshold = fault.moments === undefined ? thresholdOf(fault.requestKind, placeRequests, this.moment) : 0;
    const meter = createMeter(fault.requestKind);
    return ({ partitions, subject }) =>
      meter(partitions.filter(({ topic }) => fault.requestKind.subject !== 'topic' || topic === subject)) >= threshold;
  }

  /** Null if the request is not at the place. */
  #caught(request: CaughtRequest): Caught | null {
    if (this.owns?.(request) === false) return null;
    if (this.placeRequests.test !== undefined && !(this.#isInTest() && this.#isClient(request))) return null;
    const subject = this.#assignment.step.fault.requestKind.subjectsOf(request).find((name) => this.#isSubject(name));
    return subject !== undefined && this.#isClient(request) ? { ...request, subject } : null;
  }

  #isClient({ clientId }: Pick<CaughtRequest, 'clientId'>): boolean {
    const { namings, step } = this.#assignment;
    return labelOf(namings.client, clientId ?? '') === step.place.client;
  }

  #isSubject(name: string): boolean {
    return this.#label(name) === this.#assignment.step.place.subject;
  }

  /** The returned promise never rejects. */
  #track(work: Promise<unknown>): Promise<unknown> {
    const settled = work.catch((error: unknown) => {
      if (!this.wait.signal.aborted) this.problem ??= error instanceof ClusterError ? error.message : String(error);
    });
    this.#running.push(settled);
    return settled;
  }
}
