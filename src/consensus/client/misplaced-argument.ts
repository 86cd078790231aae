/** The error for an argument that should be an object. Most often, the caller has mixed up their order. */
import { invalid, type ClusterError } from '../../base/errors/errors.ts';

export function misplaced(message: string): ClusterError {
  return invalid(message, { reason: 'notAnObject' });
}

export function isMisplaced({ details }: ClusterError): boolean {
  return details['reason'] === 'notAnObject';
}
