/** What a drill leaves untried, so that nobody takes a green one for more than it is. */
import type { Options } from './options.js';
import type { Plan } from './plan.js';
import { counted } from './words.js';

const OF_SERVICE = 'service-killed, service-stopped, service-doubled and service-frozen';

/** One sentence each. `own`: how many places of the plan belong to this shard. */
export function notTried({ steps, unchosen }: Plan, own: number, { selection, shard }: Options): string[] {
  const namesOf = (isOptional: boolean): string =>
    [
      ...new Set(
        unchosen.filter(({ fault }) => (fault.isOptional === true) === isOptional).map(({ fault }) => fault.name),
      ),
    ].join(', ');
  const [usual, optional] = [namesOf(false), selection.isAll ? '' : namesOf(true)];
  const sentences = [
    [own < steps.length, `${counted(steps.length - own, 'place')} of the other ${counted(shard.count - 1, 'shard')}.`],
    [usual !== '', `Places of ${usual} that the options leave out.`],
    [
      !selection.isAll,
      `${optional === '' ? 'F' : `${optional}, and f`}aults at a middle and at the last message: --all tries them.`,
    ],
    [selection.owns === undefined, `${OF_SERVICE}: conclave drill --service tries them.`],
    [true, `Several faults at once, and the failure of anything but Kafka${selection.owns ? ' and the service' : ''}.`],
  ] as const;
  return sentences.filter(([applies]) => applies).map(([, sentence]) => sentence);
}
