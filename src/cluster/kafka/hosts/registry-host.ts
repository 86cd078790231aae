/** The schema registry as the host sees it: a thread, if one was asked for, with its own port to each broker. */
import { MessageChannel, receiveMessageOnPort, type MessagePort } from 'node:worker_threads';
import type { ReservedPorts } from '../../../base/platform/reserved-ports.ts';
import { addressText, cannotListen } from '../../../kafka/broker/endpoints.ts';
import { ClusterError, invalid } from '../../../base/errors/errors.ts';
import type { PartitionInfo } from '../../../metadata/model.ts';
import type { RegistryFinding } from '../../../kafka/registry/call.ts';
import type { AskRegistry } from '../../../kafka/registry/codec.ts';
import type { LoadObserver } from '../../../kafka/registry/files/folder.ts';
import type { RegistryConfig, RegistryNotice, SendToRegistry } from '../../../kafka/registry/host-messages.ts';
import type { Change } from '../../../kafka/registry/records.ts';
import type { Actor, ActorSystem } from '../../../runtime/actor-system.ts';
import { endError } from '../../../runtime/end-error.ts';
import { MAX_DELAY_MS } from '../../../consensus/client/start-options.ts';
import { retryAfterStall, type Until } from '../../../consensus/client/waiting.ts';
import type { DisturbedRegistry, RegistryDisturbances, RegistryFault } from '../faults/registry-disturbances.ts';
import { isLoopback } from '../options/listener-options.ts';
import type { ResolvedKafkaOptions } from '../options/kafka-options.ts';
import type { SchemaRegistryOptions } from '../options/registry-options.ts';
import { asSentence } from '../../../base/text/words.ts';
import type { KafkaActors } from './kafka-actors.ts';

/** The timeout for opening the registry, which allows for the election of a leader for its topic. */
const OPEN_TIMEOUT_MS = 30_000;
const MAX_LOOKUPS = 10_000;
const NAME = 'the schema registry';
const ALL_ADDRESSES = ['0.0.0.0', '::'];

interface Brokers {
  /** Calls `connect` for each serving broker. */
  attachRegistry(): void;
  addFinding(finding: RegistryFinding): void;
  /** Wakes tests that are waiting for a fault to fire. */
  announce(): void;
  getPartition(topic: string, partition: number): Promise<PartitionInfo | undefined>;
}

export class RegistryHost {
  /** Undefined until it listens. */
  url: string | undefined;
  /** Lines for the status. */
  problems: readonly string[] = [];
  readonly #system: ActorSystem<KafkaActors>;
  readonly #options: ResolvedKafkaOptions;
  readonly #reservedPorts: ReservedPorts;
  readonly #brokers: Brokers;
  #findings: MessagePort | null = null;
  #actor: Actor<KafkaActors['schema-registry']> | null = null;
  /** The registry's listening address, reused when it restarts after a crash. */
  #address: Required<SchemaRegistryOptions> | null = null;
  /** The records of the schemas from the option `schemas`. */
  #loaded: readonly Change[] = [];
  #hasChanged = false;
  /** Loaded by the first fault. */
  #faults: RegistryDisturbances | null = null;
  #lookups: number[] = [];

  constructor(
    system: ActorSystem<KafkaActors>,
    options: ResolvedKafkaOptions,
    reservedPorts: ReservedPorts,
    brokers: Brokers,
  ) {
    this.#system = system;
    this.#options = options;
    this.#reservedPorts = reservedPorts;
    this.#brokers = brokers;
  }

  /**
   * Starts the thread. Call the result once brokers serve: the registry then reads its topic and its folder, and
   * listens.
   */
  spawn(given: Required<SchemaRegistryOptions>): (onProgress?: () => void) => Promise<string> {
    if (this.#actor !== null) throw invalid('A schema registry is already running.');
    const { host, port, schemas, validateNewSchemas } = given;
    const config: RegistryConfig = {
      host,
      port,
      validateNewSchemas,
      isLocal: isLoopback(host),
      timeoutMs: this.#options.proposalTimeoutMs,
      strict: this.#options.brokers.settings.strict,
    };
    const { port1, port2: findings } = new MessageChannel();
    this.#findings = port1.on('message', (notice: RegistryNotice) => this.#onNotice(notice));
    this.#system.hold(port1);
    const actor = this.#system.spawn('schema-registry', {
      name: NAME,
      labels: { schema: 'registry' },
      config,
      ports: { findings },
      callTimeoutMs: MAX_DELAY_MS,
    });
    this.#actor = actor;
    this.problems = [];
    void actor.ended.then((end) => {
      this.#actor = null;
      if (end.kind === 'crashed') this.problems = [`${asSentence(endError(NAME, end).message)} A reset restarts it.`];
    });
    this.#brokers.attachRegistry();
    return (onProgress = () => undefined) =>
      this.#listen(actor, config, schemas, onProgress).catch(async (error: unknown) => {
        await actor.kill();
        throw error;
      });
  }

  async #listen(
    actor: Actor<KafkaActors['schema-registry']>,
    config: RegistryConfig,
    folder: string | undefined,
    onProgress: () => void,
  ): Promise<string> {
    await this.#refuseLostTopic();
    await retryAfterStall(OPEN_TIMEOUT_MS, (timeoutMs) => open(actor, timeoutMs));
    const observer = { onProgress, onWarning: this.#options.brokers.onWarning };
    const loaded = folder === undefined ? this.#loaded : await load(actor, folder, observer);
    const { host, isLocal, validateNewSchemas } = config;
    const port = await actor.listen();
    if (typeof port === 'string') throw cannotListen(NAME, config, port);
    if (config.port === 0) void actor.ended.then(() => this.#reservedPorts.reserve(host, port));
    const risk = 'anyone who can reach it may read, change and delete its schemas';
    if (!isLocal) this.#options.brokers.onWarning(`${NAME} listens on ${addressText({ host, port })}: ${risk}`);
    this.#address = { host, port, schemas: undefined, validateNewSchemas };
    this.#loaded = loaded;
    return (this.url = `http://${addressText({ host: ALL_ADDRESSES.includes(host) ? '127.0.0.1' : host, port })}`);
  }

  /** No wait gives a leader to a partition whose in-sync replicas have all lost their logs. */
  async #refuseLostTopic(): Promise<void> {
    const { SCHEMAS_TOPIC } = await import('../../../kafka/registry/records.ts');
    const partition = await this.#brokers.getPartition(SCHEMAS_TOPIC, 0).catch(() => undefined);
    if (partition === undefined || partition.isr.length > 0) return;
    throw invalid(
      `The schema registry cannot open its topic. ${SCHEMAS_TOPIC} has lost its messages, and needs an unclean election. ` +
        'Start without the registry, and run conclave partition elect --unclean --all. ' +
        `See "Restore Kafka's metadata" in the guide run-brokers.md.`,
      { reason: 'needsUncleanElection' },
    );
  }

  /** Handles the findings that are still queued on the port. The registry posts each one before it responds. */
  drainNotices(): void {
    for (let received; (received = this.#findings && receiveMessageOnPort(this.#findings));)
      this.#onNotice(received.message as RegistryNotice);
  }

  #onNotice(notice: RegistryNotice): void {
    switch (notice.kind) {
      case 'changed':
        this.#hasChanged = true;
        return;
      case 'finding':
        this.#brokers.addFinding(notice.finding);
        return;
      case 'lookup':
        if (this.#lookups.push(notice.at) > 2 * MAX_LOOKUPS) this.#lookups = this.#lookups.slice(-MAX_LOOKUPS);
        return;
      case 'firedFirst':
        this.#faults?.noteFirst(notice.fault, notice.call);
        this.#brokers.announce();
    }
  }

  /** The times at which clients looked up a schema by id. Only the latest 10,000 are kept. */
  lookupsSince(since: number): number[] {
    this.drainNotices();
    return this.#lookups.filter((at) => at >= since);
  }

  async disturb(fault: RegistryFault, until: Until): Promise<DisturbedRegistry> {
    const actor = this.#running();
    const { RegistryDisturbances } = await import('../faults/registry-disturbances.ts');
    const faults = (this.#faults ??= new RegistryDisturbances());
    const begun = faults.begin(fault, until);
    await actor.disturb(faults.inForce);
    return begun;
  }

  disturbances(until: Until): DisturbedRegistry[] {
    return this.#faults?.list(until) ?? [];
  }

  async endFaults(): Promise<void> {
    if (this.#faults === null) return;
    this.#faults.end();
    await this.#actor?.dropDelayed().catch(() => undefined);
  }

  /** Whether a request has changed the registry since its last reset, or its thread has ended. */
  needsReset(): boolean {
    this.drainNotices();
    return this.#hasChanged || this.#actor === null;
  }

  /** Returns the broker's end of a new channel. Undefined: there is no registry. */
  connect(broker: number): MessagePort | undefined {
    if (this.#actor === null) return undefined;
    const { port1, port2 } = new MessageChannel();
    this.#actor.attachBroker(broker, port1).catch(() => port1.close());
    return port2;
  }

  /**
   * Resets the registry around `deleteTopics`, which also deletes its topic. The registry gets the baseline first, so
   * that no client misses a baseline schema.
   */
  async resetWith(deleteTopics: () => Promise<void>, given: readonly Change[]): Promise<void> {
    // A baseline that has schemas already includes those from the `schemas` folder, which is loaded first.
    const baseline = given.length > 0 ? given : this.#loaded;
    const announce = (): void => void this.#actor?.expectReset(baseline).catch(() => undefined);
    announce();
    this.drainNotices();
    this.#hasChanged = false;
    await deleteTopics().catch((error: unknown) => {
      this.#hasChanged = true;
      throw error;
    });
    if (this.#address === null) return;
    if (this.#actor !== null) return open(this.#actor);
    const listen = this.spawn(this.#address);
    announce();
    await listen();
  }

  /** The topics that the registry owns. Empty if there is no registry. */
  async topics(): Promise<string[]> {
    return this.#address === null ? [] : [(await import('../../../kafka/registry/records.ts')).SCHEMAS_TOPIC];
  }

  /** The records that would recreate the registry's current subjects and settings. */
  async describe(): Promise<readonly Change[]> {
    if (this.#address === null) return [];
    if (this.#actor === null) throw invalid(this.problems[0] ?? 'The schema registry has stopped.');
    return this.#actor.describe();
  }

  readonly send: SendToRegistry = async (...request) => {
    if (this.#actor === null) throw new ClusterError('Stopped', this.problems[0] ?? 'The schema registry has stopped.');
    return this.#actor.send(...request);
  };

  /** Calls the registry without sockets, so that a test's mock of `fetch` does not interfere. */
  reach(): AskRegistry {
    return this.#running().get;
  }

  #running(): Actor<KafkaActors['schema-registry']> {
    if (this.#actor !== null) return this.#actor;
    throw invalid(
      this.problems[0] ??
        'This cluster has no schema registry. Start it with the schemaRegistry option or --schema-registry.',
    );
  }
}

/** Registers the files, and returns the records of their versions. A data folder may hold other schemas too. */
async function load(
  actor: Actor<KafkaActors['schema-registry']>,
  folder: string,
  observer: LoadObserver,
): Promise<Change[]> {
  const { loadFolder } = await import('../../../kafka/registry/files/folder.ts');
  const versions = await loadFolder(folder, actor.send, observer);
  const keys = new Set(versions.map(({ subject, version }) => `${version} ${subject}`));
  const all = await actor.describe();
  return all.filter((change) => change.keytype === 'SCHEMA' && keys.has(`${change.version} ${change.subject}`));
}

async function open(actor: Actor<KafkaActors['schema-registry']>, timeoutMs = OPEN_TIMEOUT_MS): Promise<void> {
  const problem = await actor.open(timeoutMs).catch(async () => {
    await actor.kill();
    throw endError(NAME, await actor.ended);
  });
  if (problem !== null) throw new ClusterError('Timeout', `The schema registry cannot open its topic. ${problem}`);
}
