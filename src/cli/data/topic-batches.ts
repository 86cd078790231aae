/** Creates topics in a running cluster with few requests, since a service limits their rate. */
import { serviceLimits } from '../../service/limits.ts';
import type { ErrorBody } from '../../service/requests/error-response.ts';
import { ServiceError } from '../remote/remote.ts';

/** Leaves room for the rest of the body. */
const MAX_BATCH_BYTES = serviceLimits.bodyBytes / 2;

type SendBatch = (topics: readonly object[]) => Promise<Partial<ErrorBody>[]>;

interface Batch {
  readonly topics: object[];
  bytes: number;
  readonly results: ReturnType<SendBatch>;
}

/** Returns a function that creates one topic. Calls that are made together share a request. */
export function batchTopics(send: SendBatch): (topic: object) => Promise<void> {
  let open: Batch | null = null;
  const begin = (): Batch => {
    const topics: object[] = [];
    const results = Promise.resolve().then(() => {
      open = null;
      return send(topics);
    });
    return { topics, bytes: 0, results };
  };
  return async (topic) => {
    const bytes = Buffer.byteLength(JSON.stringify(topic));
    if (open === null || open.bytes + bytes > MAX_BATCH_BYTES || open.topics.length === serviceLimits.topicsPerBatch)
      open = begin();
    open.bytes += bytes;
    const position = open.topics.push(topic) - 1;
    const error = (await open.results)[position]?.error;
    if (error !== undefined) throw new ServiceError(error.code, error.message, error.details);
  };
}
