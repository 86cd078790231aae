/** Runs sequences on a cluster, several at once, and prints a run as a script. */
import { must } from '../../src/base/errors/assert.ts';
import { ErrorCode } from '../../src/kafka/protocol/error-codes.ts';
import { deleteTopics } from '../../src/kafka/protocol/schemas/administration.ts';
import { metadata } from '../../src/kafka/protocol/schemas/cluster.ts';
import { deleteAcls } from '../../src/kafka/protocol/schemas/security.ts';
import { Clients, type ClientsTerms } from './clients.ts';
import type { Json } from './normaliser.ts';
import type { Scenario, Step } from './scenario.ts';
import { Diverged, type FoundDifference, type Transcript } from './transcript.ts';

export interface Sequence {
  readonly scenario: Scenario;
  readonly steps: readonly Step[];
}

const ANY = 1;
const MAX_SHOWN_CHARACTERS = 700;

export async function runSequence(
  { scenario, steps }: Sequence,
  terms: ClientsTerms & { readonly transcript: Transcript },
): Promise<Transcript> {
  const { transcript } = terms;
  transcript.comparesMessages = scenario.comparesMessages === true;
  const clients = new Clients(terms);
  const state = scenario.state();
  if (scenario.stopsBroker) await clients.joinOutage();
  try {
    for (const [place, [name, given]] of steps.entries()) {
      transcript.step = place;
      await must(scenario.operations[name], `the operation ${name}`).run(clients, given as never, state);
    }
    transcript.end();
  } catch (error) {
    // An operation may rely on a response that has just differed.
    if (!(error instanceof Diverged) && transcript.differences.length === 0) throw error;
  } finally {
    await clients.leaveOutage(() => cleanUp(clients, transcript)).finally(() => clients.close());
  }
  return transcript;
}

/** Topics would slow the cluster down, and the next run in this lane has the same users. */
async function cleanUp(clients: Clients, { exchanges }: Transcript): Promise<void> {
  const { topics } = await clients.look(metadata, 12, { topics: null });
  const topicNames = topics.flatMap(({ name }) => (name?.includes('@') === true ? [name] : []));
  if (topicNames.length > 0) await clients.look(deleteTopics, 5, { topicNames, topics: [], timeoutMs: 30_000 });
  if (!exchanges.some(({ label }) => label.startsWith('CreateAcls'))) return;
  const any = { resourceTypeFilter: ANY, patternTypeFilter: ANY, operation: ANY, permissionType: ANY };
  const filters = ['User:%alice', 'User:%bob'].map((principalFilter) => ({ ...any, principalFilter }));
  await clients.look(deleteAcls, 3, { filters });
  await clients.settle();
}

/** Works on several items at once, each in a lane of its own, and then on those that must run alone. */
export async function inLanes<Item extends { readonly scenario: Scenario }>(
  items: readonly Item[],
  lanes: number,
  work: (item: Item, lane: number) => Promise<void>,
): Promise<void> {
  const shared = items.filter(({ scenario }) => scenario.runsAlone !== true).values();
  const runLane = async (lane: number): Promise<void> => {
    for (const item of shared) await work(item, lane);
  };
  await Promise.all(Array.from({ length: lanes }, (_, lane) => runLane(lane)));
  for (const item of items) if (item.scenario.runsAlone === true) await work(item, 0);
}

/** Differences with the same signature probably have the same cause. */
export function signatureOf({ api, path, kafka, here }: FoundDifference): string {
  const values = /^$|errorCode$/.test(path)
    ? `: ${[kafka, here].map((value) => brief(value)).join(' in Kafka, ')} here`
    : '';
  return `${api} ${path}${values}`;
}

/** The requests up to the difference, with the errors that they got. `kafka`: the same run there, for its messages. */
export function scriptOf({ exchanges }: Transcript, difference: FoundDifference, kafka?: Transcript): string {
  const { at, path } = difference;
  const lines = exchanges.slice(0, at + 1).map(({ label, sender, request, response }, place) => {
    const outcome = place === at ? '' : ` → ${errorsIn(response).map(errorName).join(', ') || 'ok'}`;
    return `  ${label}, ${sender}: ${shown(request)}${outcome}`;
  });
  const side = (name: string, value: Json | undefined, messages: readonly string[] = []): string =>
    `    ${name} ${path.endsWith('errorCode') ? brief(value) : shown(value)}${messages.length === 0 ? '' : ` (${messages.join('; ')})`}`;
  return [
    ...lines,
    `  differs in ${path || 'the whole response'}:`,
    side('Kafka:', difference.kafka, kafka?.exchanges[at]?.messages),
    side('here: ', difference.here, exchanges[at]?.messages),
  ].join('\n');
}

/** The distinct error codes of a response, or what happened instead of one. */
export function errorsIn(response: Json): (number | string)[] {
  if (response === 'closed' || response === 'waiting') return [response];
  const codes = Array.from(JSON.stringify(response).matchAll(/[eE]rrorCode":(-?[1-9]\d*)/g), ([, code]) =>
    Number(code),
  );
  return [...new Set(codes)];
}

function errorName(code: number | string): string {
  return Object.entries(ErrorCode).find(([, known]) => known === code)?.[0] ?? String(code);
}

function brief(value: Json | undefined): string {
  return typeof value === 'number' || typeof value === 'string' ? errorName(value) : 'a response';
}

function shown(value: Json | undefined): string {
  const text = value === undefined ? 'nothing' : JSON.stringify(value).replace(/"(\w+)":/g, '$1:');
  return text.length > MAX_SHOWN_CHARACTERS ? `${text.slice(0, MAX_SHOWN_CHARACTERS)}…` : text;
}
