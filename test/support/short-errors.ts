/** An error says what has happened and the usual step. The manual has the other steps. */
import * as assert from 'uvu/assert';
import { ClusterError } from '../../src/base/errors/errors.ts';

const MAX_LENGTH = 350;

/** The command's prefix does not count, nor the length of a path, which the user chooses. */
export function assertShort(message: string): void {
  const text = message
    .trim()
    .replace(/^conclave: \w+: /, '')
    .replaceAll(/\S*[/\\]\S+/g, 'PATH');
  assert.ok(text.length <= MAX_LENGTH, `${text.length} characters: ${text}`);
}

/** A check for `rejects`. `withCluster` throws a copy of a `ClusterError`, with the original as its cause. */
export function isShortError(pattern: RegExp): (error: Error) => true {
  return (error) => {
    const { message } = error.cause instanceof ClusterError ? error.cause : error;
    assert.match(message, pattern);
    assertShort(message);
    return true;
  };
}
