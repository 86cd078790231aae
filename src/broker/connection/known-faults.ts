/** Finds the APIs and errors that a test names. Throws `InvalidArgument` with the nearest known name. */
import { ClusterError } from '../../errors.js';
import { APIS } from '../../kafka/protocol/api-table.js';
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import { unknownName } from '../../known-names.js';
import { canRefuse, namesPartitions } from '../apis/refuse.js';

const BY_NAME = new Map(Array.from(APIS.values(), (api) => [api.name, api]));
const LARGEST_CODE = 2 ** 15 - 1;

export interface Wanted {
  readonly namesPartition: boolean;
  readonly isRefused: boolean;
}

export function findApi(name: unknown, { namesPartition, isRefused }: Wanted): string {
  const api = BY_NAME.get(String(name));
  if (api === undefined) throw invalid(unknownName(String(name), [...BY_NAME.keys()], 'API'));
  if (namesPartition && !namesPartitions(api)) throw invalid(`requests of ${api.name} name no partitions`);
  if (isRefused && !canRefuse(api)) throw invalid(`${api.name} can be delayed, but not refused`);
  return api.name;
}

export function findError(error: unknown): number {
  if (typeof error === 'number' && Number.isInteger(error) && error >= -1 && error <= LARGEST_CODE) return error;
  const code = Object.entries(ErrorCode).find(([name]) => name === error)?.[1];
  if (code !== undefined) return code;
  const nearest = unknownName(String(error), Object.keys(ErrorCode), 'error');
  throw invalid(`${nearest}; you can also use the number of any error in Kafka's protocol`);
}

function invalid(message: string): ClusterError {
  return new ClusterError('InvalidArgument', message);
}
