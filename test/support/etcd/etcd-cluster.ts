/**
 * A real etcd cluster on loopback for tests: three processes that can be killed as by `kill -9` and started again on
 * the same files. Without the program `etcd` on PATH, tests are skipped and print one line about it. Benchmarks against
 * etcd are in `bench/peers`.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { findProgram } from '../../../bench/peers/availability.ts';
import { etcdArguments, etcdEnvironment, staticMembers, type EtcdFlags } from '../../../bench/peers/etcd-members.ts';
import { findFreePorts } from '../../../bench/peers/free-ports.ts';
import { must } from '../../../src/base/errors/assert.ts';
import { eventually } from '../deadline.ts';
import { startRelay, type RelaySettings } from './relay.ts';

/** The system stops each thread of a process separately, and one of them may still be answering. */
const STOP_MS = 100;

export interface EtcdMember {
  readonly endpoint: string;
  readonly running: boolean;
  /** Ends it as `kill -9` does. Resolves once it is gone. */
  kill(): Promise<void>;
  /** Starts it on the files of its last life. Resolves once it serves. */
  start(): Promise<void>;
  /** It keeps its connections and answers nothing, as under SIGSTOP. Resolves once it has stopped. */
  pause(): Promise<void>;
  resume(): void;
}

export interface EtcdCluster extends AsyncDisposable {
  readonly members: readonly EtcdMember[];
  readonly endpoints: readonly string[];
  /** Endpoints with TLS, if the cluster was started with it. */
  readonly secureEndpoints: readonly string[];
  /** The leading member, according to etcd. */
  leader(): Promise<EtcdMember>;
}

/** Null without etcd. The tests that need it are then reported as skipped. */
export function etcdProgram(what: string): string | null {
  const program = findProgram('etcd');
  if (program === null) console.log(`skipped: ${what}: there is no etcd on PATH (apt-get install etcd-server)`);
  return program;
}

export interface EtcdSettings {
  readonly size?: number;
  readonly settings?: EtcdFlags;
  /** Clients reach each member through a relay. */
  readonly link?: RelaySettings;
  /**
   * Paths of PEM files. The cluster then also serves at `secureEndpoints`, for clients with a certificate from the same
   * `caFile`.
   */
  readonly tls?: { readonly caFile: string; readonly certFile: string; readonly keyFile: string };
}

export async function startEtcdCluster(
  program: string,
  { size = 3, settings = {}, tls, link }: EtcdSettings = {},
): Promise<EtcdCluster> {
  const folder = fs.mkdtempSync(join(tmpdir(), 'conclave-etcd-'));
  const ports = await findFreePorts(3 * size);
  const secureEndpoints = tls === undefined ? [] : ports.slice(2 * size).map((port) => `https://127.0.0.1:${port}`);
  const planned = staticMembers(folder, ports.slice(0, 2 * size));
  const relays =
    link === undefined ? [] : await Promise.all(planned.map(({ clientUrl }) => startRelay(clientUrl, link)));
  const members = planned.map(({ clientUrl, settings: given }, place) => {
    const listenUrls = [clientUrl, ...secureEndpoints.slice(place, place + 1)];
    return new Member(program, relays[place]?.endpoint ?? clientUrl, {
      ...given,
      'listen-client-urls': listenUrls.join(','),
      ...(tls === undefined ? {} : secured(tls)),
      ...settings,
    });
  });
  const endpoints = members.map(({ endpoint }) => endpoint);
  const endNow = (): void => {
    for (const member of members) member.endNow();
    for (const relay of relays) relay[Symbol.dispose]();
    fs.rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  };
  process.on('exit', endNow);
  const dispose = async (): Promise<void> => {
    await Promise.all(members.map((member) => member.kill()));
    endNow();
    process.off('exit', endNow);
  };
  try {
    await Promise.all(members.map((member) => member.start()));
  } catch (error) {
    await dispose();
    throw error;
  }
  return { members, endpoints, secureEndpoints, leader: () => findLeader(members), [Symbol.asyncDispose]: dispose };
}

function secured({ caFile, certFile, keyFile }: NonNullable<EtcdSettings['tls']>): Record<string, string> {
  return { 'cert-file': certFile, 'key-file': keyFile, 'trusted-ca-file': caFile, 'client-cert-auth': 'true' };
}

class Member implements EtcdMember {
  readonly endpoint: string;
  readonly #program: string;
  readonly #arguments: readonly string[];
  #child: ChildProcess | null = null;

  constructor(program: string, endpoint: string, settings: EtcdFlags) {
    this.#program = program;
    this.endpoint = endpoint;
    this.#arguments = etcdArguments(settings);
  }

  get running(): boolean {
    return this.#child !== null;
  }

  async kill(): Promise<void> {
    const child = this.#child;
    if (child === null) return;
    const gone = once(child, 'close');
    this.endNow();
    await gone;
  }

  async start(): Promise<void> {
    const environment = { ...process.env, ...etcdEnvironment };
    const child = spawn(this.#program, this.#arguments, { stdio: 'ignore', env: environment });
    this.#child = child;
    child.once('close', () => {
      if (this.#child === child) this.#child = null;
    });
    await eventually(async () => {
      if (this.#child !== child) throw new Error(`etcd at ${this.endpoint} ended by itself`);
      return serves(this.endpoint);
    }, `etcd at ${this.endpoint} serves`);
  }

  async pause(): Promise<void> {
    this.#child?.kill('SIGSTOP');
    await delay(STOP_MS);
  }

  resume(): void {
    this.#child?.kill('SIGCONT');
  }

  endNow(): void {
    this.#child?.kill('SIGKILL');
    this.#child = null;
  }
}

async function findLeader(members: readonly EtcdMember[]): Promise<EtcdMember> {
  let leader: EtcdMember | undefined;
  await eventually(async () => {
    for (const member of members) {
      const status = member.running ? await statusOf(member.endpoint) : null;
      if (status !== null && status.header.member_id === status.leader) leader = member;
    }
    return leader !== undefined;
  }, 'an etcd member leads');
  return must(leader, 'found above');
}

/** A read succeeds, so there is a leader. This read needs no user, even if etcd has users. */
async function serves(endpoint: string): Promise<boolean> {
  try {
    return (await fetch(`${endpoint}/health?exclude=NOSPACE`, { signal: AbortSignal.timeout(10_000) })).ok;
  } catch {
    return false;
  }
}

interface Status {
  readonly header: { readonly member_id: string };
  /** Absent without a leader. */
  readonly leader?: string;
}

/** Null if the member does not serve, or knows no leader. */
async function statusOf(endpoint: string): Promise<Status | null> {
  try {
    const request = { method: 'POST', body: '{}', signal: AbortSignal.timeout(1_000) };
    const response = await fetch(`${endpoint}/v3/maintenance/status`, request);
    const status = (await response.json()) as Status;
    return response.ok && status.leader !== undefined ? status : null;
  } catch {
    return null;
  }
}
