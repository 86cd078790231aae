/** Turns what a command, query or timer has thrown into its caller's error. */
import { ClusterError } from '../../base/errors/errors.ts';
import type { Failure, Format } from '../format.ts';

export function toError(
  format: Format,
  { frames = '', fields, ...failure }: Failure,
  details: ClusterError['details'],
): ClusterError {
  const { name, message } = failure;
  const others = fields === undefined ? {} : format.decodeValue(fields);
  const cause = Object.assign(new Error(message), others, failure, { stack: `${name}: ${message}\n${frames}` });
  return new ClusterError('InvalidArgument', message, details, { cause });
}
