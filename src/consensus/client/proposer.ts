/**
 * Writes and reads for a cluster with a custom state machine. Entries and requests are bytes, and results are returned
 * as the machine gave them.
 */
import { isUint8Array } from 'node:util/types';
import { crc32 } from 'node:zlib';
import { AssertionError } from '../../base/errors/assert.js';
import { invalid } from '../../base/errors/errors.js';
import { tooLarge } from './outcomes.js';
import type { ResultForm } from './call.js';
import { clientLimits } from './limits.js';
import { readCallArguments, unreadable, type CallArguments, type CallOptions, type ReadOptions } from './options.js';
import { UNCOUNTED } from './uncounted.js';
import type { Router } from './router.js';
import type { Writer } from './write.js';

export interface NodeOption {
  /**
   * Only this node is asked. A write rejects with `NotLeader` unless the node leads, while a linearizable read also
   * works on a follower. By default, calls follow the leader.
   */
  node?: number;
}

export interface Proposer {
  readonly router: Router;
  /**
   * Resolves after commit and apply with the result of `StateMachine.apply`. `compared`: the part of the entry that
   * must be equal when a request id is used again. Default: all of it. `method`: the name of a typed client's call,
   * for its errors. That client gives them their stack.
   */
  propose(
    entry: Uint8Array,
    options?: CallOptions & NodeOption,
    compared?: Uint8Array,
    method?: string,
  ): Promise<{ index: number; result: unknown }>;
  /** Resolves with the result of `StateMachine.query`. */
  query(request: Uint8Array, options?: ReadOptions & NodeOption, method?: string): Promise<unknown>;
}

const withIndex: ResultForm = (index, result) => ({ index, result });
const resultAlone: ResultForm = (_index, result) => result;

/** `checkNode` throws for an unknown node. Without it, calls do not have the option `node`. */
export function createProposer(router: Router, checkNode?: (id: number) => unknown): Proposer {
  const writers = new Map<number | null, Writer>();
  const { proposalTimeoutMs } = router.options;
  const ownOptions = checkNode === undefined ? [] : ['node'];

  function nodeOf({ node }: NodeOption = {}): number | null {
    if (node === undefined) return null;
    checkNode?.(node);
    return node;
  }

  function writerOf(nodeId: number | null): Writer {
    let writer = writers.get(nodeId);
    if (writer === undefined) writers.set(nodeId, (writer = { nodeId, session: null }));
    return writer;
  }

  function readCall(options: object | undefined, method: string, isWrapped: boolean): CallArguments {
    const { calledAtMs, deadline, signal, requestId, local } = readCallArguments(
      options,
      proposalTimeoutMs,
      ownOptions,
    );
    const isCounted = options === undefined || !(UNCOUNTED in options);
    return { calledAtMs, method, deadline, signal, requestId, local, isCounted, isWrapped };
  }

  return {
    router,
    propose(entry, options, compared, method) {
      try {
        const call = readCall(options, method ?? 'propose', method !== undefined);
        const writer = writerOf(nodeOf(options));
        const bytes = checkBytes(entry); // copied once, into its envelope
        const command = { bytes, fingerprint: crc32(compared ?? bytes) };
        return router.propose(writer, command, call, withIndex) as Promise<{ index: number; result: unknown }>;
      } catch (thrown) {
        if (thrown instanceof AssertionError) throw thrown;
        return Promise.reject(unreadable(thrown));
      }
    },
    query(request, options, method) {
      try {
        const call = readCall(options, method ?? 'query', method !== undefined);
        // Copied, since the caller may change its bytes as soon as the call returns, and posting a view would copy its
        // whole buffer.
        return router.read(nodeOf(options), new Uint8Array(checkBytes(request)), call, resultAlone);
      } catch (thrown) {
        if (thrown instanceof AssertionError) throw thrown;
        return Promise.reject(unreadable(thrown));
      }
    },
  };
}

function checkBytes(bytes: unknown): Uint8Array {
  if (!isUint8Array(bytes)) throw invalid('Entries and requests must be Uint8Arrays.');
  if (bytes.byteLength > clientLimits.maxOperationBytes) throw tooLarge();
  return bytes;
}
