/** Sends commands of the inspector's protocol to the worker threads of this process. Even a blocked thread responds. */
import type { Session } from 'node:inspector/promises';
import { setTimeout } from '../base/time/real-time.ts';

/** A thread that has not responded by then gets no further command. */
const RESPONSE_TIMEOUT_MS = 10_000;

interface InspectorResponse {
  readonly id?: number;
  readonly result?: unknown;
  readonly error?: { readonly message: string };
}

export interface InspectedThread {
  /** Such as `raft-node (node 1)`. Empty if it has none. */
  readonly name: string;
  /** One command at a time. The response is empty if the thread has ended. */
  readonly send: (method: string, params?: object) => Promise<InspectorResponse>;
}

export async function attachToThreads(session: Session): Promise<InspectedThread[]> {
  const names = new Map<string, string>();
  const pending = new Map<string, (response: InspectorResponse) => void>();
  session.on('NodeWorker.attachedToWorker', ({ params }) => {
    names.set(params.sessionId, params.workerInfo.title.replace(/^\[worker \d+\] ?/, ''));
  });
  session.on('NodeWorker.detachedFromWorker', ({ params }) => {
    names.delete(params.sessionId);
    pending.get(params.sessionId)?.({});
  });
  session.on('NodeWorker.receivedMessageFromWorker', ({ params }) => {
    const response = JSON.parse(params.message) as InspectorResponse;
    if (response.id !== undefined) pending.get(params.sessionId)?.(response);
  });
  await session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  const send = async (sessionId: string, method: string, params?: object): Promise<InspectorResponse> => {
    if (!names.has(sessionId)) return {};
    const responded = new Promise<InspectorResponse>((resolve) => {
      pending.set(sessionId, resolve);
      setTimeout(() => resolve({}), RESPONSE_TIMEOUT_MS).unref();
    });
    const message = JSON.stringify({ id: 1, method, params });
    await session.post('NodeWorker.sendMessageToWorker', { sessionId, message });
    const response = await responded;
    if (response.id === undefined) names.delete(sessionId);
    return response;
  };
  return Array.from(names, ([id, name]) => ({ name, send: (method, params) => send(id, method, params) }));
}
