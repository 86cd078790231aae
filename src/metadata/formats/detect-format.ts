/** Detects which of this folder's formats a text has, before it is parsed. */

import { isGenerated } from './reassignment.js';

export type FileFormat = 'kcat' | 'strimzi' | 'reassignment';

/**
 * Looks for members that only one of the formats has, so that it also works for texts with errors further on. A text
 * that is in neither of the two JSON formats is read as YAML.
 */
export function detectFormat(text: string): FileFormat {
  if (isGenerated(text)) return 'reassignment';
  if (!/^\s*\{/.test(text)) return 'strimzi';
  if (/"(?:originating_broker|controllerid|brokers)"\s*:/.test(text)) return 'kcat';
  return /"partitions"\s*:\s*\[/.test(text) ? 'reassignment' : 'strimzi';
}
