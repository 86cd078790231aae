/** Finds the APIs and errors that a test names. Throws `InvalidArgument` with the nearest known name. */
import { invalid } from '../../errors.js';
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import { unknownName } from '../../known-names.js';
import { HANDLERS } from '../apis/handlers.js';

const BY_NAME = new Map(Array.from(HANDLERS.values(), (handler) => [handler.api.name, handler]));
const LARGEST_CODE = 2 ** 15 - 1;

export function findApi(name: unknown, namesPartition: boolean): string {
  const handler = BY_NAME.get(String(name));
  if (handler === undefined) throw invalid(unknownName(String(name), [...BY_NAME.keys()], 'API'));
  if (namesPartition && !handler.partitions) throw invalid(`requests of ${handler.api.name} name no partitions`);
  return handler.api.name;
}

export function findError(error: unknown): number {
  if (typeof error === 'number' && Number.isInteger(error) && error >= -1 && error <= LARGEST_CODE) return error;
  const code = Object.entries(ErrorCode).find(([name]) => name === error)?.[1];
  if (code !== undefined) return code;
  const nearest = unknownName(String(error), Object.keys(ErrorCode), 'error');
  throw invalid(`${nearest}; you can also use the number of any error in Kafka's protocol`);
}
