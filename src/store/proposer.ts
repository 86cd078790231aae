/**
 * Writes and reads for a cluster with a custom state machine. Entries and requests are bytes, and results are returned
 * as the machine gave them.
 */
import { isUint8Array } from 'node:util/types';
import { crc32 } from 'node:zlib';
import { AssertionError } from '../errors/assert.js';
import { invalid } from '../errors/errors.js';
import { tooLarge } from './arguments.js';
import type { ResultForm } from './call.js';
import { clientLimits } from './limits.js';
import { readCallArguments, unreadable, type CallOptions, type ReadOptions } from './options.js';
import type { Router } from './router.js';
import type { Writer } from './write.js';

export interface Proposer {
  /** Resolves after commit and apply with the result of `StateMachine.apply`. */
  propose(entry: Uint8Array, options?: CallOptions): Promise<{ index: number; result: unknown }>;
  /** Resolves with the result of `StateMachine.query`. */
  query(request: Uint8Array, options?: ReadOptions): Promise<unknown>;
}

const withIndex: ResultForm = (index, result) => ({ index, result });
const resultAlone: ResultForm = (_index, result) => result;

export function createProposer(router: Router): Proposer {
  const writer: Writer = { nodeId: null, session: null };
  const { proposalTimeoutMs } = router.options;
  return {
    propose(entry, options) {
      try {
        const call = readCallArguments(options, proposalTimeoutMs);
        const bytes = checkBytes(entry); // copied once, into its envelope
        const command = { bytes, fingerprint: crc32(bytes) };
        return router.propose(writer, command, call, withIndex) as Promise<{ index: number; result: unknown }>;
      } catch (thrown) {
        if (thrown instanceof AssertionError) throw thrown;
        return Promise.reject(unreadable(thrown));
      }
    },
    query(request, options) {
      try {
        const call = readCallArguments(options, proposalTimeoutMs);
        // Copied, since the caller may change its bytes as soon as the call returns, and posting a view would copy its
        // whole buffer.
        return router.read(null, new Uint8Array(checkBytes(request)), call, resultAlone);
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
