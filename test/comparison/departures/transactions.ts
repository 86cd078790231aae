/** Departures of the APIs for transactions and security. */
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.ts';
import { hasSucceeded, type Departure } from '../departure.ts';
import type { Json } from '../normaliser.ts';

/** The value of a marker ends with the coordinator's epoch. The record then has no headers. */
const withoutEpoch = (text: Json | undefined): unknown =>
  typeof text === 'string' ? text.replace(/^(\0\x08\0\0\0[\0\x01]\x0c)?\0\0[^]{4}\0?$/, '$1') : text;

export const departures: readonly Departure[] = [
  {
    request: 'Fetch of the marker that ends a transaction',
    kafka: "the coordinator's epoch in its value",
    here: 'the number of the transaction',
    reason: 'any broker may write a marker, and a log must take each only once; clients read only its key',
    matches: ({ path, kafka, here }) =>
      /\.messages\.(value|content)$/.test(path) && withoutEpoch(kafka) === withoutEpoch(here),
  },
  {
    request: "TxnOffsetCommit with another id than the producer's",
    kafka: 'ignores the id once the transaction has offsets',
    here: '`INVALID_PRODUCER_ID_MAPPING`',
    reason: 'offsets are kept with the transaction, which is found by its id',
    matches: ({ api, path, request, here }) => {
      const isOwn = /"@x","producerId":"producerId#1"|"@y","producerId":"producerId#2"/.test(JSON.stringify(request));
      const isRefused = here === ErrorCode.INVALID_PRODUCER_ID_MAPPING || here === ErrorCode.INVALID_REQUEST;
      return api === 'TxnOffsetCommit' && path.endsWith('errorCode') && isRefused && !isOwn;
    },
    endsRun: true,
  },
  {
    request: 'Fetch with `read_committed` that a limit cuts short',
    kafka: 'may also list aborted transactions after its last message',
    here: 'only those that begin before its end',
    reason: 'a consumer needs the others only with their messages',
    matches: ({ path, kafka, here, responses: [, response] }) => {
      if (!path.endsWith('abortedTransactions') || !Array.isArray(kafka) || !Array.isArray(here)) return false;
      const offsets = Array.from(JSON.stringify(response).matchAll(/"lastOffset":(\d+)/g), ([, offset]) =>
        Number(offset),
      );
      const needed = (kafka as { firstOffset: number }[]).filter(
        ({ firstOffset }) => firstOffset <= Math.max(...offsets),
      );
      return JSON.stringify(needed) === JSON.stringify(here);
    },
  },
  {
    request: 'EndTxn before version 5, if a partition has a batch of a later epoch outside transactions',
    kafka: 'cannot write the marker, and the transaction never ends',
    here: 'ends it',
    reason: 'the transactional id could never be used again',
    matches: ({ earlier }) =>
      earlier.some(({ label, request, response }, place) => {
        if (!/^EndTxn [0-4]$/.test(label) || !hasSucceeded(response)) return false;
        const { producerId, producerEpoch } = request as { producerId: string; producerEpoch: number };
        const fields = [
          `"producerId":"${producerId}"`,
          `"producerEpoch":${producerEpoch + 1},`,
          '"isTransactional":false',
        ];
        return earlier
          .slice(0, place)
          .some(
            (each) =>
              hasSucceeded(each.response) && fields.every((field) => JSON.stringify(each.request).includes(field)),
          );
      }),
    endsRun: true,
  },
];
