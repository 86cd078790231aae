/** Encodes the arguments of a remote call, with the errors of an embedded one. */
import { ClusterError, messageOf } from '../base/errors/errors.ts';
import { codeOf } from '../base/errors/system-errors.ts';
import { encodeArguments } from '../definitions/format.ts';

export function encodeCall(name: string, args: readonly unknown[]): string {
  try {
    return encodeArguments(args);
  } catch (error) {
    const code = codeOf(error) === 'TooLarge' ? 'TooLarge' : 'InvalidArgument';
    throw new ClusterError(code, `Cannot call ${name}(): ${messageOf(error)}`);
  }
}
