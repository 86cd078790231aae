/** `npm run compare`: compares generated sequences with Apache Kafka, or records its responses. */
import { randomInt } from 'node:crypto';
import { Command, Option } from 'commander';
import { countUpTo } from '../../src/cli/options.ts';
import { loadDepartures } from './departure.ts';
import { kafkaAt } from './kafka-control.ts';
import { MAX_LANES } from './names.ts';
import { jarsOf, OLDER_RELEASES, scenariosOf } from './older-releases.ts';
import { Reach } from './reach.ts';
import { keepScript, readRecordings, readScripts, writeRecordings, type Recording } from './recordings.ts';
import { drawSequence, loadScenarios, type Scenario } from './scenario.ts';
import { Search, type Compared } from './search.ts';
import { inLanes, scriptOf, signatureOf } from './sequence.ts';
import { startConclave, startKafka } from './sides.ts';

interface Options {
  readonly count: number;
  readonly seed: number;
  readonly lanes?: number;
  readonly shrink: boolean;
  readonly degraded?: true;
  readonly keep?: true;
  readonly record?: true;
  readonly serve?: true;
  readonly kafka?: string;
  readonly jars?: string;
  readonly release?: string;
}

const LANES = 6;
/** They share each restart of a broker, and need no users of their own. */
const DEGRADED_LANES = 100;
const USUAL_SHARE = 10;
/** Their replay must take only seconds. */
const SEEDS_OF_OLDER_RELEASE = 6;
const PROGRESS_EVERY = 100;

const all = await loadScenarios();
const command = new Command('npm run compare --')
  .description('Compares generated sequences of requests with Apache Kafka. Exits with 1 if one differs.')
  .argument('[scenario...]', `any of ${all.map(({ name }) => name).join(', ')}; default: all that stop no broker`)
  .option('--degraded', 'run the scenarios that stop a broker')
  .option('--count <sequences>', 'how many sequences to run', countUpTo(1_000_000), 200)
  .addOption(
    new Option('--seed <first>', 'the seed of the first')
      .argParser(countUpTo(2 ** 31))
      .default(randomInt(1_000, 2 ** 30), 'random'),
  )
  .option(
    '--lanes <count>',
    `how many run at once (default: ${LANES}, or ${DEGRADED_LANES} that stop a broker)`,
    countUpTo(DEGRADED_LANES),
  )
  .option('--no-shrink', 'show only the last request of each difference')
  .option('--keep', 'keep the shrunk scripts for recording, and sequences that reach a new error')
  .option('--record', "record Kafka's responses for npm test instead")
  .option('--serve', 'only start Kafka for --kafka, until Ctrl-C')
  .option('--kafka <addresses>', 'use the Kafka of --serve')
  .option('--jars <folder>', 'use another build of Kafka')
  .addOption(new Option('--release <name>', 'compare with an older release').choices(Object.keys(OLDER_RELEASES)))
  .parse();
const options = command.opts<Options>();
const { release } = options;
const offered = scenariosOf(all, release);
const chosen = offered.filter(({ name, stopsBroker }) =>
  command.args.length === 0 ? stopsBroker === options.degraded : command.args.includes(name),
);
for (const name of command.args) {
  if (!chosen.some((scenario) => scenario.name === name)) command.error(`there is no scenario ${name}; see --help`);
}
const isDegraded = chosen.some(({ stopsBroker }) => stopsBroker);
if (isDegraded && !chosen.every(({ stopsBroker }) => stopsBroker))
  command.error('Scenarios that stop a broker cannot run together with others.');
const lanes = options.lanes ?? (isDegraded ? DEGRADED_LANES : LANES);
if (!isDegraded && lanes > MAX_LANES) command.error(`These scenarios can run in at most ${MAX_LANES} lanes.`);
/** All scenarios' settings apply to Kafka, but the short broker sessions only where they are needed. */
const configuring = offered.filter(({ stopsBroker }) => isDegraded || stopsBroker !== true);

async function record(search: Search, scenario: Scenario): Promise<void> {
  const length = Math.min(scenario.recordedSeeds, release === undefined ? Infinity : SEEDS_OF_OLDER_RELEASE);
  const kept = release === undefined || length === 0 ? readScripts(scenario) : [];
  const seeds = Array.from({ length }, (_, place) => place + 1);
  const drawn = await Promise.all(
    seeds.map(async (seed) => ({ title: `seed ${seed}`, steps: await drawSequence(scenario, seed) })),
  );
  const scripts = [...kept, ...drawn].map((script, place) => ({ ...script, scenario, place }));
  const recordings: (Recording | null)[] = [];
  await inLanes(scripts, lanes, async (script, lane) => {
    const responses = (await search.record(script, lane)) ?? (await search.record(script, lane));
    recordings[script.place] = responses === null ? null : { title: script.title, steps: script.steps, responses };
    if (responses === null) console.log(`${scenario.name}, ${script.title}: left out, since Kafka does not repeat it`);
  });
  const repeated = recordings.filter((recording) => recording !== null);
  writeRecordings(scenario, repeated, release);
  console.log(`${scenario.name}: ${repeated.length} sequences recorded`);
}

/** Returns the first sequence with each kind of difference. */
async function explore(search: Search): Promise<Map<string, Compared & { readonly seed: number }>> {
  const turns = chosen.flatMap((scenario) =>
    Array.from({ length: scenario.share ?? USUAL_SHARE }, (_, turn) => ({
      scenario,
      at: (turn + 0.5) / (scenario.share ?? USUAL_SHARE),
    })),
  );
  const order = turns.sort((a, b) => a.at - b.at).map(({ scenario }) => scenario);
  const items = Array.from({ length: options.count }, (_, place) => ({
    scenario: order[place % order.length] as Scenario,
    seed: options.seed + place,
  }));
  const found = new Map<string, Compared & { readonly seed: number }>();
  const reach = new Reach();
  const recorded = new Reach();
  if (options.keep) for (const { responses } of all.flatMap((each) => readRecordings(each))) recorded.add(responses);
  const counts = { done: 0, differing: 0, cutShort: 0, unrepeatable: [] as string[] };
  await inLanes(items, lanes, async ({ scenario, seed }, lane) => {
    const sequence = { scenario, steps: await drawSequence(scenario, seed) };
    const compared = await search
      .compare(sequence, lane, (difference) => found.has(signatureOf(difference)))
      .catch((cause: unknown) => {
        throw new Error(`${scenario.name} --seed ${seed} could not be run`, { cause });
      });
    reach.add(compared.here.observations);
    const pairs = options.keep && !compared.isUnrepeatable ? recorded.add(compared.here.observations) : [];
    if (pairs.length > 0) keepScript(scenario, { title: `reaches ${pairs.join(', ')}`, steps: sequence.steps });
    for (const signature of compared.here.differences.map(signatureOf)) {
      if (found.has(signature)) continue;
      found.set(signature, { ...compared, seed });
      console.error(`${scenario.name} --seed ${seed} differs: ${signature}`);
    }
    if (compared.isUnrepeatable) counts.unrepeatable.push(`${scenario.name} ${seed}`);
    counts.differing += Math.sign(compared.here.differences.length);
    if ([...compared.here.departures].some(({ endsRun }) => endsRun)) counts.cutShort += 1;
    counts.done += 1;
    if (counts.done % PROGRESS_EVERY === 0) console.error(`${counts.done} sequences, ${counts.differing} differ`);
  });
  console.log(
    `From seed ${options.seed}: ${reach.toString()}. ${counts.differing} sequences differ, in ${found.size} ways.`,
  );
  const { cutShort, unrepeatable } = counts;
  if (cutShort > 0) console.log(`${cutShort} ended early at a listed departure.`);
  if (unrepeatable.length > 0)
    console.log(`Kafka did not repeat ${unrepeatable.length}, and one of its runs agreed: ${unrepeatable.join(', ')}`);
  return found;
}

async function compare(search: Search): Promise<void> {
  const found = Array.from(await explore(search), ([signature, compared]) => ({ ...compared, signature }));
  await inLanes(found, lanes, async ({ signature, seed, ...first }, lane) => {
    const { scenario, steps, here, kafka } = options.shrink ? await search.shrink(first, signature, lane) : first;
    const difference = here.differences.find((each) => signatureOf(each) === signature);
    if (difference === undefined) return;
    const lines = scriptOf(here, difference, kafka).split('\n');
    console.log(
      `\n${signature} (${scenario.name} --seed ${seed} --count 1)\n${lines.slice(options.shrink ? 0 : -4).join('\n')}`,
    );
    if (options.keep) keepScript(scenario, { title: signature, steps });
  });
  if (found.length > 0) process.exitCode = 1;
}

if (options.kafka === undefined) console.error('Starting Apache Kafka');
const kafka =
  options.kafka === undefined ? await startKafka(options.jars ?? (await jarsOf(release)), configuring, release) : null;
const served = options.kafka?.split(',') ?? [];
const target = kafka ?? kafkaAt(served.slice(0, -1), served.at(-1) ?? '');
const { addresses } = target;
if (options.serve)
  console.log(
    `--kafka ${[...addresses, kafka?.control].join()}\nWithout a password: ${kafka?.plainAddresses.join() ?? ''}`,
  );
else {
  await using conclave = await startConclave(offered, release);
  await using _kafka = kafka;
  const search = new Search(target, conclave, await loadDepartures(release), release);
  if (options.record && isDegraded) await Promise.all(chosen.map((scenario) => record(search, scenario)));
  else if (options.record) for (const scenario of chosen) await record(search, scenario);
  else await compare(search);
}
