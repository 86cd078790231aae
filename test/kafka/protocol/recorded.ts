/** The messages of `messages.txt`, as Apache Kafka's client encodes them. */
import { must } from '../../../src/base/errors/assert.ts';
import { APIS } from '../../../src/kafka/broker/apis/handlers.ts';
import { txnOffsetCommit } from '../../../src/kafka/protocol/schemas/transactions.ts';
import { readProjectFile } from '../../support/project/repository.ts';

export type Values = Readonly<Record<string, unknown>>;

export interface Recorded {
  readonly key: number;
  readonly version: number;
  readonly kind: 'request' | 'answer';
  readonly bytes: Buffer;
  readonly values: Values;
}

/** Leaves out the versions that are not served here. */
export function readRecorded(): Recorded[] {
  const lines = must(readProjectFile('test/kafka/protocol/messages.txt'), 'messages').trimEnd().split('\n');
  const all = lines.map((line): Recorded => {
    const [key, version, kind, hex = '', values = ''] = line.split(' ');
    return {
      key: Number(key),
      version: Number(version),
      kind: kind === 'request' ? 'request' : 'answer',
      bytes: Buffer.from(hex, 'hex'),
      values: JSON.parse(withOurNames(Number(key), values)) as Values,
    };
  });
  return all.filter(({ key, version }) => version <= (APIS.get(key)?.newest ?? -1));
}

/** Kafka has renamed some fields in later versions. */
function withOurNames(key: number, json: string): string {
  if (key === txnOffsetCommit.key) return json.replace('generationIdOrMemberEpoch', 'generationId');
  return json.replace('ByTopicV3AndBelow', '').replaceAll(/v3AndBelow(.)/g, (_, first: string) => first.toLowerCase());
}
