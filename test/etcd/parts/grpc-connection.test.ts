/**
 * gRPC over HTTP/2, with a server that does what etcd seldom does: it splits messages, refuses calls, sends half an
 * answer, or none.
 */
import { once } from 'node:events';
import http2, { type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { EtcdClient } from '../../../src/etcd/etcd-client.ts';
import type { KvFailure } from '../../../src/etcd/log/kv.ts';
import { GrpcConnection, GrpcError, GrpcStatus } from '../../../src/etcd/grpc-connection.ts';
import { eventually, withDeadline } from '../../support/deadline.ts';

const test = suite('gRPC');

type Answer = (stream: ServerHttp2Stream) => void;

/** Runs a server that answers every call in the same way. */
async function withServer(answer: Answer, body: (url: string, stop: () => void) => Promise<void>): Promise<void> {
  const server = http2.createServer();
  const sessions = new Set<http2.ServerHttp2Session>();
  server.on('session', (session) => sessions.add(session));
  server.on('stream', (stream: http2.ServerHttp2Stream) => {
    stream.on('error', () => undefined);
    answer(stream);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const stop = (): void => {
    server.close();
    for (const session of sessions) session.destroy();
  };
  try {
    await withDeadline(
      'a gRPC call',
      120_000,
      body(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, stop),
    );
  } finally {
    stop();
  }
}

async function withConnection(answer: Answer, body: (connection: GrpcConnection) => Promise<void>): Promise<void> {
  await withServer(answer, async (url) => {
    const connection = new GrpcConnection(url, null);
    try {
      await body(connection);
    } finally {
      connection.close();
    }
  });
}

function framed(text: string): Buffer {
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(Buffer.byteLength(text), 1);
  return Buffer.concat([prefix, Buffer.from(text)]);
}

/** Answers with these bytes, and then ends the call properly. */
function sending(...pieces: readonly Buffer[]): Answer {
  return (stream) => {
    stream.respond({ ':status': 200 }, { waitForTrailers: true });
    stream.on('wantTrailers', () => {
      stream.sendTrailers({ 'grpc-status': '0' });
    });
    const sendNext = (rest: readonly Buffer[]): void => {
      const [piece, ...later] = rest;
      if (piece === undefined) stream.end();
      else {
        stream.write(piece, () => {
          sendNext(later);
        });
      }
    };
    sendNext(pieces);
  };
}

async function errorOf(call: Promise<unknown>): Promise<[status: number, message: string]> {
  const error: unknown = await call.then(
    () => null,
    (reason: unknown) => reason,
  );
  if (!(error instanceof GrpcError)) throw new Error(`no GrpcError: ${String(error)}`);
  return [error.status, error.message];
}

const REQUEST = new Uint8Array();

test('messages that arrive in pieces, and several in one piece', async () => {
  const all = Buffer.concat(['one', '', 'three'].map(framed));
  const ofOne = Array.from(all, (byte) => Buffer.of(byte));
  for (const pieces of [[all], ofOne, [all.subarray(0, 7), all.subarray(7)]]) {
    await withConnection(sending(...pieces), async (connection) => {
      const received: string[] = [];
      const end = await new Promise((ended) => {
        connection.stream('/any', [REQUEST], {}, { message: (bytes) => received.push(bytes.toString()), ended });
      });
      assert.equal([received, end], [['one', '', 'three'], null]);
    });
  }
});

test('a refusal has its reason; calls without a status, or without an answer in time, also fail', async () => {
  const refuse: Answer = (stream) => {
    stream.respond({ 'grpc-status': '7', 'grpc-message': 'not allowed: %E2%80%9C100%%E2%80%9D' }, { endStream: true });
  };
  await withConnection(refuse, async (connection) => {
    const refusal = [GrpcStatus.permissionDenied, 'not allowed: “100%”'];
    assert.equal(await errorOf(connection.call('/any', REQUEST, 5_000)), refusal);
  });
  const hangUp: Answer = (stream) => {
    stream.respond({ ':status': 200 }, { endStream: true });
  };
  await withConnection(hangUp, async (connection) => {
    assert.is((await errorOf(connection.call('/any', REQUEST, 5_000)))[0], GrpcStatus.unavailable);
  });
  await withConnection(
    () => undefined,
    async (connection) => {
      assert.equal(await errorOf(connection.call('/any', REQUEST, 50)), [
        GrpcStatus.unavailable,
        'the request timed out',
      ]);
    },
  );
});

test('when the server ends, calls in flight fail, and so do later ones', async () => {
  const calls: ServerHttp2Stream[] = [];
  await withServer(
    (stream) => calls.push(stream),
    async (url, stop) => {
      const connection = new GrpcConnection(url, null);
      const underWay = errorOf(connection.call('/any', REQUEST, 5_000));
      const watched = new Promise((ended) => {
        connection.stream('/any', [REQUEST], {}, { message: () => undefined, ended });
      });
      await eventually(() => calls.length === 2, 'both calls to arrive');
      stop();
      assert.is((await underWay)[0], GrpcStatus.unavailable);
      assert.instance(await watched, GrpcError);
      assert.is((await errorOf(connection.call('/any', REQUEST, 5_000)))[0], GrpcStatus.unavailable);
      connection.close();
    },
  );
});

test('if the server is not etcd or is silent, the transaction and the watch fail, and nothing else does', async () => {
  const nobody = { username: null, password: null, caFile: null, certFile: null, keyFile: null };
  for (const answer of [sending(framed('this is not a message of etcd')), sending()]) {
    await withServer(answer, async (url) => {
      const client = await EtcdClient.open({ endpoints: [url], prefix: '/any/', ...nobody });
      const failure = await new Promise<KvFailure>((failed) => {
        client.watch(1, { changed: () => undefined, failed });
      });
      assert.is(failure.kind, 'unavailable');
      const [outcome] = await Promise.allSettled([client.txn({ compare: [], then: [], else: [] })]);
      assert.is(outcome.status === 'rejected' && (outcome.reason as KvFailure).kind, 'unavailable');
      client.close();
    });
  }
});

test('a connection that is closed while it is being made throws nothing later', () =>
  withConnection(
    () => undefined,
    async (connection) => {
      connection.close();
      assert.instance(
        await connection.call('/a', new Uint8Array(), 60_000).catch((error: unknown) => error),
        GrpcError,
      );
    },
  ));

test('a server without the requests of the health checks has refused them, and is not silent', () =>
  withServer(
    (stream) => stream.respond({ ':status': 200, 'grpc-status': GrpcStatus.unimplemented }, { endStream: true }),
    async (url) => {
      const anonymous = { username: null, password: null, caFile: null, certFile: null, keyFile: null };
      const client = new EtcdClient({ endpoints: [url], prefix: '/', ...anonymous }, null);
      const kindOf = (call: Promise<unknown>) => call.catch((failure: unknown) => (failure as KvFailure).kind);
      const kinds = [await kindOf(client.status()), await kindOf(client.alarms()), await kindOf(client.compact(1))];
      client.close();
      assert.equal(kinds, ['refused', 'refused', 'unavailable']);
    },
  ));

test.run();
