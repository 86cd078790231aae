/**
 * Writes and reads for a cluster with a custom state machine. Entries and requests are bytes, and results are returned
 * as the machine gave them.
 */
import { isUint8Array } from 'node:util/types';
import { crc32 } from 'node:zlib';
import { AssertionError } from '../../base/errors/assert.ts';
import { invalid } from '../../base/errors/errors.ts';
import { tooLarge } from './outcomes.ts';
import type { ResultForm } from './call.ts';
import { clientLimits } from './limits.ts';
import { readCallArguments, unreadable, type CallArguments, type CallOptions, type ReadOptions } from './options.ts';
import { UNCOUNTED } from './uncounted.ts';
import type { Router } from './router.ts';
import type { Writer } from './write.ts';

export interface NodeOption {
  /**
   * Only this node is asked. A write rejects with `NotLeader` unless the node leads, while a linearizable read also
   * works on a follower. By default, calls follow the leader.
   */
  node?: number;
}

/** A call of a typed client, which gives its errors their stack. */
export interface TypedCall {
  readonly name: string;
  readonly args: readonly unknown[];
}

interface Proposed {
  index: number;
  result: unknown;
}

export interface Proposer {
  readonly router: Router;
  /**
   * Resolves after commit and apply with the result of `StateMachine.apply`. `compared`: the part of the entry that
   * must be equal when a request id is used again. Default: all of it.
   */
  propose(
    entry: Uint8Array,
    options?: CallOptions & NodeOption,
    compared?: Uint8Array,
    typed?: TypedCall,
  ): Promise<Proposed>;
  /** Resolves with the result of `StateMachine.query`. `method` and `args`: those of a `TypedCall`. */
  query(
    request: Uint8Array,
    options?: ReadOptions & NodeOption,
    method?: string,
    args?: readonly unknown[],
  ): Promise<unknown>;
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
    return writers.getOrInsertComputed(nodeId, () => ({ nodeId, session: null }));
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
    propose(entry, options, compared, typed) {
      try {
        const call = readCall(options, typed?.name ?? 'propose', typed !== undefined);
        const writer = writerOf(nodeOf(options));
        const bytes = checkBytes(entry); // copied once, into its envelope
        const command = { bytes, fingerprint: crc32(compared ?? bytes) };
        if (router.interceptor === null || call.isCounted !== true)
          return router.propose(writer, command, call, withIndex) as Promise<Proposed>;
        const copy = { ...command, bytes: new Uint8Array(bytes) };
        const send = (sent: CallArguments): Promise<unknown> => router.propose(writer, copy, sent, withIndex);
        const args = typed?.args ?? [entry];
        return router.interceptor.intercept({ options: call, args, kind: 'write', writer, send }) as Promise<Proposed>;
      } catch (thrown) {
        if (thrown instanceof AssertionError) throw thrown;
        return Promise.reject(unreadable(thrown));
      }
    },
    query(request, options, method, args = [request]) {
      try {
        const call = readCall(options, method ?? 'query', method !== undefined);
        const nodeId = nodeOf(options);
        // Copied, since the caller may change its bytes as soon as the call returns, and posting a view would copy its
        // whole buffer.
        const copy = new Uint8Array(checkBytes(request));
        const send = (sent: CallArguments): Promise<unknown> => router.read(nodeId, copy, sent, resultAlone);
        if (router.interceptor === null || call.isCounted !== true) return send(call);
        return router.interceptor.intercept({ options: call, args, kind: 'read', writer: writerOf(nodeId), send });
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
