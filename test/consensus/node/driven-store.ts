/** A store with a real definition and real sessions. The test plays its engine, its clients and its timers. */
import { packPayloads } from '../../../src/consensus/raft/entries.ts';
import { sealEnvelope } from '../../../src/consensus/state-machine/envelope.ts';
import { createReplicatedState, type ReplicatedState } from '../../../src/consensus/state-machine/exactly-once.ts';
import { hostUserMachine } from '../../../src/consensus/state-machine/user-machine.ts';
import { createVolatileSnapshots } from '../../../src/consensus/storage/volatile-snapshots.ts';
import { NodeStore, PULL_WINDOW_BYTES, type NodeStoreOptions } from '../../../src/consensus/node/node-store.ts';
import type { OpenHashes } from '../../../src/consensus/node/acknowledged-hashes.ts';
import { RaftHashes } from '../../../src/consensus/node/raft-hashes.ts';
import { createHashMemory, SharedHashes } from '../../../src/consensus/node/shared-hashes.ts';
import { SharedLogHashes } from '../../../src/consensus/node/shared-log-hashes.ts';
import type { StoreToHost } from '../../../src/consensus/ports/messages.ts';
import { decodeValue, encodeCall } from '../../../src/definitions/format.ts';
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';
import { BOOTSTRAP, opening, sessionOf } from '../state-machine/replicated-tester.ts';
import { TimedShell } from './timed-shell.ts';

/** Appends letters to a text, and ignores digits. With a `suffix`, it stands for changed code. */
export const defineText = (suffix = '') =>
  defineStateMachine({
    name: 'text',
    state: () => ({ text: '' }),
    commands: { add: (state, letter: string) => (/\d/.test(letter) ? '' : (state.text += letter + suffix)) },
    queries: { text: ({ text }) => text },
  });

export const READ_TEXT = encodeCall('text', [], 0);

/** One entry for each letter, and for `+` the opening of the session. A repeated letter is a retry. */
export function entriesOf(letters: string, session = 1, format?: 2): Uint8Array[] {
  return Array.from(letters, (letter) => {
    if (letter === '+') return opening(session);
    const sequence = letter.charCodeAt(0);
    const envelope = { session: sessionOf(session), sequence, lowestUnanswered: 0, fingerprint: sequence };
    return sealEnvelope(envelope, encodeCall('add', [letter], 0, format));
  });
}

export const textOf = (state: ReplicatedState): unknown => decodeValue(state.query(READ_TEXT) as string);

export const onRaft =
  (shared = new SharedHashes(createHashMemory())): OpenHashes =>
  (store) =>
    new RaftHashes(store, shared);
export const onEtcd: OpenHashes = (store) => new SharedLogHashes(store);

export class DrivenStore {
  readonly shell = new TimedShell();
  readonly toHost: StoreToHost[] = [];
  readonly state: ReplicatedState;
  readonly store: NodeStore;

  constructor(options: Partial<NodeStoreOptions> = {}, suffix = '') {
    const machine = hostUserMachine(defineText(suffix)());
    this.state = createReplicatedState(machine, BOOTSTRAP);
    this.store = new NodeStore(this.shell, {
      machine,
      controller: null,
      pendingRules: () => null,
      publish: () => null,
      maxUnsplitEntries: Infinity,
      state: this.state,
      snapshotStore: createVolatileSnapshots(this.state.capture()),
      snapshotTarget: { kind: 'folder', nodes: 1 },
      snapshotEntries: Infinity,
      callTimeoutMs: Infinity,
      pullWindowBytes: PULL_WINDOW_BYTES,
      postHost: (message) => this.toHost.push(message),
      isTracing: false,
      ...options,
    });
    this.shell.onTimer = (timer) => this.store.timerFired(timer);
  }

  commit(
    letters: string,
    { answer = true, replayEnd = 0, session = 1, format = undefined as 2 | undefined } = {},
  ): this {
    const run = {
      firstIndex: this.state.appliedIndex + 1,
      term: 1,
      ...packPayloads(entriesOf(letters, session, format)),
    };
    this.store.receiveFromNode({ kind: 'committed', runs: [run], answer, replayEnd });
    return this;
  }

  /** All messages of one kind that the engine has got. */
  toEngine<Kind extends TimedShell['posted'][number]['kind']>(kind: Kind) {
    return this.shell.posted.filter((each): each is Extract<typeof each, { kind: Kind }> => each.kind === kind);
  }

  /** On etcd: what other processes get once the engine has published this store's hashes. */
  get published() {
    return { kind: 'resultHashes', hashes: this.toEngine('ownHashes').flatMap(({ hashes }) => hashes) } as const;
  }

  /** Lets an hour pass, and returns the indexes of all snapshots. */
  snapshotsLater(): number[] {
    this.shell.wait(3_600_000);
    return this.toEngine('snapshotDurable').map(({ index }) => index);
  }
}
