/** The worker thread of `Requester`: it sends each request that is posted to it, and posts the response. */
import { Agent, request, type IncomingMessage } from 'node:http';
import { parentPort, type MessagePort } from 'node:worker_threads';
import { causeOf } from '../../base/errors/system-errors.ts';
import type { ServiceResponse, ServiceRequest } from '../../service/direct-calls.ts';
import { VERSION_HEADER } from '../same-major.ts';

export interface Posted extends Omit<ServiceRequest, 'callbacks'> {
  readonly url: string;
  /** Receives one `Outcome`, and closes when the response ends. The host closes it to abort the request. */
  readonly port: MessagePort;
}

export interface Received extends ServiceResponse {
  /** That of the service. */
  readonly version: string | undefined;
}

/** The response, or a string that says why there is none. */
export type Outcome = Received | string;

parentPort?.on('message', ({ url, method, path, headers, body, port }: Posted) => {
  const fail = (error: unknown): void => {
    port.postMessage(causeOf(error) satisfies Outcome);
    port.close();
  };
  try {
    // Avoid the global agent, which may take a proxy from the environment.
    const asking = request(url + path, { method, headers, agent: new Agent() }, (response) => {
      passOn(response.on('error', fail), port);
    });
    asking.on('error', fail).setHeader('content-length', Buffer.byteLength(body)).end(body);
    // A port without a listener for messages does not notice that its other end closes.
    port.on('message', () => undefined).on('close', () => asking.destroy());
  } catch (error) {
    fail(error);
  }
});

/** Posts the response. The response to a loan stays open, so only its first line is posted. */
function passOn(response: IncomingMessage, port: MessagePort): void {
  const type = response.headers['content-type'] ?? '';
  const staysOpen = type === 'application/x-ndjson';
  const isJson = type.startsWith('application/json');
  const version = response.headers[VERSION_HEADER]?.toString();
  let text = '';
  const post = (): void =>
    port.postMessage({ status: response.statusCode ?? 0, text, isJson, version } satisfies Outcome);
  response.setEncoding('utf8').on('data', (piece: string) => {
    text += piece;
    if (staysOpen && piece.includes('\n')) post();
  });
  response.on('end', () => {
    if (!staysOpen) post();
    port.close();
  });
}
