/** The messages of `messages.txt`, as Apache Kafka's client encodes them. */
import { must } from '../../../src/assert.js';
import { readProjectFile } from '../../support/repository.js';

export type Values = Readonly<Record<string, unknown>>;

export interface Recorded {
  readonly key: number;
  readonly version: number;
  readonly kind: 'request' | 'answer';
  readonly bytes: Buffer;
  readonly values: Values;
}

export function readRecorded(): Recorded[] {
  const lines = must(readProjectFile('test/kafka/protocol/messages.txt'), 'messages').trimEnd().split('\n');
  return lines.map((line) => {
    const [key, version, kind, hex = '', values = ''] = line.split(' ');
    return {
      key: Number(key),
      version: Number(version),
      kind: kind === 'request' ? 'request' : 'answer',
      bytes: Buffer.from(hex, 'hex'),
      values: JSON.parse(values) as Values,
    };
  });
}
