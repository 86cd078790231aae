/** The error for an argument that should be an object. Most often, the caller has put its arguments in another order. */
import { invalid, type ClusterError } from '../errors/errors.js';

export function misplaced(message: string): ClusterError {
  return invalid(message, { reason: 'notAnObject' });
}

export function isMisplaced({ details }: ClusterError): boolean {
  return details['reason'] === 'notAnObject';
}
