/** Fills the table of request ids, so that earlier results are dropped. */
import { MAX_REQUEST_IDS } from '../../../src/consensus/state-machine/request-id-table.ts';

export const ALREADY_PROCESSED = (error: { code?: string; details?: { reason?: string } }): boolean =>
  error.code === 'InvalidArgument' && error.details?.reason === 'alreadyProcessed';

export async function pushOutResults(write: (requestId: string, number: number) => Promise<unknown>): Promise<void> {
  let sent = 0;
  const send = async (): Promise<void> => {
    for (let number = sent; sent < MAX_REQUEST_IDS; number = sent) {
      sent += 1;
      await write(`other-${number}`, number);
    }
  };
  await Promise.all(Array.from({ length: 500 }, send));
}
