/** Answers with an error, in the form that each API has for it: for a whole request, or for some of its partitions. */
import type { Api } from '../../kafka/protocol/api.js';
import { createTopics, deleteTopics } from '../../kafka/protocol/schemas/administration.js';
import { metadata } from '../../kafka/protocol/schemas/cluster.js';
import { findCoordinator, offsetCommit, offsetFetch } from '../../kafka/protocol/schemas/groups.js';
import { deleteRecords, fetch, listOffsets, produce } from '../../kafka/protocol/schemas/records.js';
import { txnOffsetCommit } from '../../kafka/protocol/schemas/transactions.js';
import type { Fields, Draft, Message } from '../../kafka/protocol/fields.js';
import { NO_UUID } from '../../kafka/protocol/fields.js';
import type { NamedTopic } from './topics.js';

type Values = Readonly<Record<string, unknown>>;

/** The members of a request or an answer that list topics and, in each of them, partitions by their number. */
interface Lists {
  readonly topics: string;
  readonly partitions: string;
  readonly partition: string;
}

interface Layout {
  readonly request: Lists;
  readonly answer: Lists;
}

const COMMON: Lists = { topics: 'topics', partitions: 'partitions', partition: 'partitionIndex' };

const LAYOUTS = new Map<unknown, Layout>([
  [
    produce,
    {
      request: { topics: 'topicData', partitions: 'partitionData', partition: 'index' },
      answer: { topics: 'responses', partitions: 'partitionResponses', partition: 'index' },
    },
  ],
  [fetch, { request: { ...COMMON, partition: 'partition' }, answer: { ...COMMON, topics: 'responses' } }],
  ...[listOffsets, offsetCommit, txnOffsetCommit, deleteRecords].map(
    (api) => [api, { request: COMMON, answer: COMMON }] as const,
  ),
]);

/** The APIs whose answers have no error for the whole request, or only in some versions. */
const WHOLE = new Map<unknown, (asked: never, errorCode: number) => object>();

function refuseWith<Request extends Fields, Answer extends Fields>(
  api: Api<Request, Answer>,
  refusal: (asked: Message<Request>, errorCode: number) => Draft<Answer>,
): void {
  WHOLE.set(api, refusal);
}

refuseWith(findCoordinator, ({ coordinatorKeys }, errorCode) => ({
  errorCode,
  coordinators: coordinatorKeys.map((key) => ({ key, nodeId: -1, host: '', port: -1, errorCode })),
}));
refuseWith(offsetFetch, ({ groups }, errorCode) => ({
  errorCode,
  topics: [],
  groups: groups.map(({ groupId }) => ({ groupId, errorCode, topics: [] })),
}));
refuseWith(metadata, ({ topics }, errorCode) => ({
  errorCode,
  brokers: [],
  topics: (topics ?? []).map((topic) => ({ ...topic, errorCode, partitions: [] })),
}));
refuseWith(createTopics, ({ topics }, errorCode) => ({
  topics: topics.map(({ name }) => ({ name, topicId: NO_UUID, errorCode })),
}));
refuseWith(deleteTopics, ({ topics, topicNames }, errorCode) => ({
  responses: [...topics, ...topicNames.map((name) => ({ name, topicId: NO_UUID }))].map((topic) => ({
    ...topic,
    errorCode,
  })),
}));

export function canRefuse(api: Api): boolean {
  return LAYOUTS.has(api) || WHOLE.has(api) || api.responseFields['errorCode'] !== undefined;
}

/** Whether the requests of this API contain partitions by name. */
export function namesPartitions(api: Api): boolean {
  return LAYOUTS.has(api);
}

export type IsChosen = (topic: NamedTopic, partition: number) => boolean;

export function listsPartition(api: Api, asked: object, isChosen: IsChosen): boolean {
  const layout = LAYOUTS.get(api);
  if (layout === undefined) return false;
  const { topics, partitions, partition } = layout.request;
  return listIn(asked, topics).some((topic) =>
    listIn(topic, partitions).some((each) => isChosen(nameOf(topic), each[partition] as number)),
  );
}

export interface Refused {
  /** What is left of the request. Null: nothing. */
  readonly rest: object | null;
  /** Adds the refused partitions to the answer to the rest. */
  readonly complete: (answer: object | null) => object | null;
}

/** Refuses the chosen partitions, or everything if the API names none. */
export function refuse(api: Api, asked: object, errorCode: number, isChosen: IsChosen): Refused {
  const layout = LAYOUTS.get(api);
  if (layout === undefined) {
    const whole = WHOLE.get(api)?.(asked as never, errorCode) ?? { errorCode };
    return { rest: null, complete: () => whole };
  }
  const { request, answer } = layout;
  const refused: Values[] = [];
  const left: Values[] = [];
  for (const topic of listIn(asked, request.topics)) {
    const isHit = (each: Values): boolean => isChosen(nameOf(topic), each[request.partition] as number);
    const partitions = listIn(topic, request.partitions);
    const hits = partitions.filter(isHit).map((each) => ({ [answer.partition]: each[request.partition], errorCode }));
    const others = partitions.filter((each) => !isHit(each));
    if (hits.length > 0) refused.push({ ...identityOf(topic), [answer.partitions]: hits });
    if (others.length > 0) left.push({ ...topic, [request.partitions]: others });
  }
  return {
    rest: left.length === 0 ? null : { ...asked, [request.topics]: left },
    complete: (given) => {
      const topics = listIn(given ?? {}, answer.topics);
      return { ...given, [answer.topics]: [...topics, ...refused] };
    },
  };
}

function identityOf(topic: Values): Values {
  return Object.fromEntries(Object.entries(topic).filter(([name]) => ['name', 'topic', 'topicId'].includes(name)));
}

function listIn(value: object, name: string): readonly Values[] {
  return (value as Record<string, readonly Values[] | undefined>)[name] ?? [];
}

/** Fetch calls the name of a topic `topic`. Newer versions contain its id instead. */
function nameOf({ name, topic, topicId = NO_UUID }: Values): NamedTopic {
  return { name: (name ?? topic ?? '') as string, topicId: topicId as string };
}
