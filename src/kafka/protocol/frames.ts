/**
 * The frames of a connection. Each has a length, a header and a message. The header of a request names the API and the
 * version of the message.
 */
import type { Api, RequestOf } from './api.ts';
import { ByteReader, ByteWriter, MalformedMessage } from './bytes.ts';
import type { Draft, Fields, Message } from './fields.ts';
import { checkBatches, checkEntries, RequestBudget } from './request-limits.ts';
import { apiVersions } from './schemas/cluster.ts';
import { produce } from './schemas/records.ts';

export interface RequestHeader {
  readonly apiKey: number;
  readonly version: number;
  readonly correlationId: number;
  readonly clientId: string | null;
}

export interface Request {
  readonly header: RequestHeader;
  readonly api: Api;
  readonly message: unknown;
}

/** A request that cannot get a response of its own API. The connection is closed, as in Kafka. */
class UnknownApi extends MalformedMessage {}

/** A request in a version that the broker does not serve. */
export class RejectedVersion extends UnknownApi {}

/**
 * The frame without its length. A request for ApiVersions in an unknown version has no message, and gets a response in
 * version 0 (KIP-511). `newestOf`: lowers the newest version of an API.
 */
export function readRequest(
  frame: Uint8Array,
  apis: ReadonlyMap<number, Api>,
  idShift = 0,
  newestOf = (api: Api): number => api.newest,
): Request {
  const from = new ByteReader(frame, 0, new RequestBudget());
  const apiKey = from.int16();
  const version = from.int16();
  const correlationId = from.int32();
  const api = apis.get(apiKey);
  if (api === undefined) throw new UnknownApi(`unknown API key ${apiKey}`);
  const isKnown = version >= api.oldest && version <= newestOf(api);
  if (!isKnown && api !== apiVersions) throw new RejectedVersion(`${api.name} version ${version} is not supported`);
  const length = from.int16();
  const header = { apiKey, version, correlationId, clientId: length < 0 ? null : from.text(length) };
  if (!isKnown) return { header, api, message: null };
  if (version >= api.flexibleFrom) skipTags(from);
  const message = api.request(version, idShift).read(from);
  checkEntries(message);
  if (apiKey === produce.key) checkBatches(message as RequestOf<typeof produce>);
  return { header, api, message };
}

function skipTags(from: ByteReader): void {
  for (let left = from.unsignedVarint(); left > 0; left -= 1) {
    from.budget?.spendItems(1);
    from.unsignedVarint();
    from.bytes(from.unsignedVarint());
  }
}

/**
 * The frame with its length. The header of an ApiVersions response never has tags, since the client may not know this
 * version.
 */
export function writeResponse({ header, api, message }: Request, response: object, idShift = 0): readonly Uint8Array[] {
  const to = new ByteWriter();
  const version = api === apiVersions && message === null ? 0 : header.version;
  to.int32(header.correlationId);
  if (version >= api.flexibleFrom && api !== apiVersions) to.unsignedVarint(0);
  api.response(version, idShift).write(to, response as never);
  return framed(to.finish());
}

/** Puts the length before a message. */
export function framed(chunks: readonly Uint8Array[]): readonly Uint8Array[] {
  const length = Buffer.allocUnsafe(4);
  length.writeInt32BE(chunks.reduce((sum, chunk) => sum + chunk.byteLength, 0));
  return [length, ...chunks];
}

// ------------------------------------------------------------ for clients

/** A request with its length, for a client that sends one request at a time. */
export function writeRequest<Request extends Fields>(
  api: Api<Request>,
  version: number,
  message: Draft<Request>,
): readonly Uint8Array[] {
  const to = new ByteWriter();
  to.int16(api.key);
  to.int16(version);
  to.int32(1); // correlation id
  to.int16(-1); // no client id
  if (version >= api.flexibleFrom) to.unsignedVarint(0);
  api.request(version).write(to, message);
  return framed(to.finish());
}

/** The frame without its length. */
export function readResponse<Response extends Fields>(
  api: Api<Fields, Response>,
  version: number,
  frame: Uint8Array,
): Message<Response> {
  const from = new ByteReader(frame);
  from.int32();
  if (version >= api.flexibleFrom && api.key !== apiVersions.key) skipTags(from);
  return api.response(version).read(from);
}
