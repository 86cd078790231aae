/** Lists what a drill did not try, so that nobody overrates a pass. */
import { counted } from '../../base/text/words.ts';
import type { Options } from '../options.ts';
import { testOfStep, type Plan, type Step } from './plan.ts';
import { byTest } from '../places/test-spans.ts';

const OF_SERVICE = 'service-killed, service-stopped, service-doubled and service-frozen';

/** Returns one sentence per gap. `own` is the number of the plan's places in this shard. */
export function notTried({ steps, unchosen }: Plan, own: number, { selection, shard }: Options): string[] {
  const namesOf = (all: readonly Step[]): string => [...new Set(all.map(({ fault }) => fault.name))].join(', ');
  const needsAll = ({ fault }: Step): boolean => fault.isOptional === true && !selection.isAll;
  const usual = namesOf(unchosen.filter((step) => !needsAll(step)));
  const optional = namesOf(unchosen.filter(needsAll));
  const hasRegistry = steps.some(({ fault }) => fault.name === 'registry-outage');
  const registry = hasRegistry ? `${selection.owns ? ',' : ' and'} the schema registry` : '';
  const sentences = [
    [optional !== '', `${optional}: these faults do not run by default, and --all tries them.`],
    [selection.owns === undefined, `${OF_SERVICE}: conclave drill --service tries them.`],
    [!selection.isAll, 'Faults at a middle and at the last message: --all tries them.'],
    [own < steps.length, `${counted(steps.length - own, 'place')} of the other ${counted(shard.count - 1, 'shard')}.`],
    [usual !== '', `Places of ${usual} that the options leave out.`],
    [
      true,
      `Several faults at once, and the failure of anything but Kafka${registry}${selection.owns ? ' and the service' : ''}.`,
    ],
  ] as const;
  const general = sentences.filter(([applies]) => applies).map(([, sentence]) => sentence);
  return selection.isEachTest === true ? general : [...laterTests(steps), ...general];
}

/** Describes the tests that were not hit. A place that names no test hits only the first test that has it. */
function laterTests(steps: readonly Step[]): string[] {
  const places = [
    ...new Set(steps.filter(({ place }) => place.test === undefined).map(({ placeRequests }) => placeRequests)),
  ];
  const rule = 'only the first test with each client and topic or group is struck';
  if (places.some(({ recording }) => recording.tests?.length === 0))
    return [`Later tests, if the command has several: ${rule}. With a launcher, --each-test tries them.`];
  const testsOfPlaces = places.map(({ occurrences, recording }) => [
    ...byTest(occurrences, recording, ({ request }) => request).keys(),
  ]);
  if (testsOfPlaces.every(({ length }) => length < 2)) return [];
  const struck = new Set(steps.map(testOfStep));
  const spared = new Set(testsOfPlaces.flat().filter((name) => !struck.has(name))).size;
  const count = spared === 0 ? '' : `, so ${counted(spared, 'test', 'was')} not struck at all`;
  return [`Later tests: ${rule}${count}. --each-test tries them.`];
}
