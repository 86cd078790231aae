/** Node's function as it is when this module loads. A user's test may mock it, but ids of sessions must differ. */
import { randomUUID } from 'node:crypto';

export const randomUuid: () => string = randomUUID;
