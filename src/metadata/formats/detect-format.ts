/** Detects which of this folder's formats a file has, before it is parsed. */

import { withoutWrapping } from './pasted-text.js';
import { isGenerated } from './reassignment.js';

export type FileFormat = 'kcat' | 'strimzi' | 'reassignment';

/**
 * Looks for fields that are unique to one format, so that it also works for input with later errors. Input in neither
 * of the two JSON formats is read as YAML.
 */
export function detectFormat(text: string): FileFormat {
  if (isGenerated(text)) return 'reassignment';
  // YAML allows comments before a resource in JSON.
  const json = /"kind"\s*:/.test(text) ? text : withoutWrapping(text);
  if (!/^\s*\{/.test(json)) return 'strimzi';
  if (/"(?:originating_broker|controllerid|brokers)"\s*:/.test(text)) return 'kcat';
  return /"partitions"\s*:\s*\[/.test(text) ? 'reassignment' : 'strimzi';
}
