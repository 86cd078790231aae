/** `conclave link`: shows the links between the nodes of a running cluster, and sets faults on them. */

import { Argument, InvalidArgumentError, Option, type Command } from 'commander';
import type { LinkFaults, LinkStatus } from '../../index.ts';
import { done, rowsOf } from './verb-result.ts';
import { remark, usageError } from '../errors.ts';
import { parseDuration, parseId, parseIds } from '../options.ts';
import { formatDuration, orDash, type Column } from '../output/tables.ts';
import { readingVerb, noun, repeatable, verb, type AskRemote, type ParsedRemoteOptions } from './verbs.ts';

const EXAMPLES = [
  'link cut 1 2                             both directions',
  'link cut 1 2 --from 1                    only what node 1 sends',
  'link delay 1 2 5ms..20ms --drop 1%',
  'link drop 2 3 10%',
  'link partition 1 2,3                     cut all links between the groups',
  'link heal                                all links, and all faults',
];

const COLUMNS: readonly Column<LinkStatus>[] = [
  { heading: 'LINK', text: nameOf },
  {
    heading: 'STATE',
    text: ({ state }) => state,
    colour: ({ state }) => (state === 'connected' ? 'green' : state === 'cut' ? 'red' : 'yellow'),
  },
  { heading: 'DELIVERED', text: ({ delivered }) => delivered, align: 'right' },
  { heading: 'DROPPED', text: ({ dropped }) => dropped, align: 'right' },
  { heading: 'RECONNECTS', text: ({ reconnects }) => reconnects, align: 'right' },
  { heading: 'LAST ERROR', text: ({ lastError = '' }) => orDash(lastError), wide: true },
];

interface DirectedOptions extends ParsedRemoteOptions {
  from?: number;
}

type Delay = NonNullable<LinkFaults['delayMs']>;

interface FaultOptions extends DirectedOptions {
  delay?: Delay;
  drop?: number;
  duplicate?: number;
  reorder?: number;
}

export function linkCommands(ask: AskRemote): Command {
  const link = noun('link', 'manage the links between nodes: cut, delay, drop, heal', EXAMPLES);
  link.addCommand(
    readingVerb('list', 'list the links with their traffic').action((options: ParsedRemoteOptions) => {
      ask(options, async (remote) => linkRows((await remote.get('/links')) as LinkStatus[]));
    }),
  );
  link.addCommand(
    directedVerb('cut', 'cut a link').action((a: number, b: number, options: DirectedOptions) => {
      change(ask, options, { path: `/links/${a}/${b}/cut`, body: direction(options.from, a, b), outcome: 'cut' });
    }),
  );
  link.addCommand(delayVerb(ask));
  link.addCommand(dropVerb(ask));
  link.addCommand(partitionVerb(ask));
  link.addCommand(healVerb(ask));
  return link;
}

/** A last column has the delays, if there are any. */
function linkRows(links: LinkStatus[]): ReturnType<typeof rowsOf> {
  const isDelayed = links.some(({ delays }) => delays !== undefined);
  return rowsOf(links, isDelayed ? [...COLUMNS, { heading: 'DELAY', text: delaysText }] : COLUMNS);
}

/** "70ms" for both directions, or else each on its own, as in "1>2:5ms..20ms,2>1:70ms". */
function delaysText({ ends: [a, b], delays = [] }: LinkStatus): string {
  const times = delays.map(({ delayMs }) => [delayMs].flat().map(formatDuration).join('..'));
  if (times[0] === times[1]) return times[0] ?? '-';
  return delays.map(({ from }, position) => `${from}>${from === a ? b : a}:${times[position]}`).join();
}

function delayVerb(ask: AskRemote): Command {
  return directedVerb('delay', 'delay the messages of a link; replaces its other faults')
    .addArgument(new Argument('<time>', 'such as 20ms or 5ms..20ms').argParser(parseDelay))
    .addOption(new Option('--drop <rate>', 'also lose some messages: 0.1 or 10%').argParser(parseRate))
    .addOption(duplicateOption())
    .addOption(reorderOption())
    .action((a: number, b: number, delay: Delay, options: FaultOptions) => {
      setFaults(ask, [a, b], { ...options, delay }, delayText(delay));
    });
}

function dropVerb(ask: AskRemote): Command {
  return directedVerb('drop', 'lose some messages of a link; replaces its other faults')
    .addArgument(new Argument('<rate>', 'such as 0.1 or 10%').argParser(parseRate))
    .addOption(new Option('--delay <time>', 'also delay them: 20ms or 5ms..20ms').argParser(parseDelay))
    .addOption(duplicateOption())
    .addOption(reorderOption())
    .action((a: number, b: number, drop: number, options: FaultOptions) => {
      setFaults(
        ask,
        [a, b],
        { ...options, drop },
        options.delay === undefined ? 'lossy' : `lossy and ${delayText(options.delay)}`,
      );
    });
}

function partitionVerb(ask: AskRemote): Command {
  return verb('partition', 'cut every link between these groups of nodes; earlier cuts stay')
    .addArgument(new Argument('<groups...>', 'such as 1 2,3').argParser(repeatable(parseIds)))
    .action((groups: number[][], options: ParsedRemoteOptions) => {
      if (groups.length < 2) throw usageError('Specify at least two groups, for example: link partition 1 2,3');
      ask(options, async (remote, _print, takeOver) => {
        const links = (await remote.send('POST', '/partition', { groups })) as LinkStatus[];
        const earlier = links.filter((link) => link.state === 'cut' && !isBetween(groups, link)).map(nameOf);
        if (earlier.length > 0)
          remark(
            takeOver().stderr,
            `This partition adds to the earlier cuts of ${earlier.join(', ')}. To replace them, run conclave link heal first.`,
          );
        return linkRows(links);
      });
    });
}

function isBetween(groups: readonly number[][], { ends }: LinkStatus): boolean {
  const [one, other] = ends.map((id) => groups.find((group) => group.includes(id)));
  return one !== undefined && other !== undefined && one !== other;
}

function healVerb(ask: AskRemote): Command {
  return verb('heal', 'restore a link, or all of them, and clear the faults')
    .addArgument(new Argument('[a]', 'node at one end').argParser(parseId))
    .addArgument(new Argument('[b]', 'node at the other').argParser(parseId))
    .action((a: number | undefined, b: number | undefined, options: ParsedRemoteOptions) => {
      if (a === undefined) {
        ask(options, async (remote) => done(await remote.send('POST', '/heal'), 'all links healed'));
        return;
      }
      if (b === undefined) throw usageError('Specify both ends of the link, for example: link heal 1 2');
      change(ask, options, { path: `/links/${a}/${b}/heal`, body: undefined, outcome: 'healed' });
    });
}

function directedVerb(name: string, description: string): Command {
  return verb(name, description)
    .addArgument(new Argument('<a>', 'node at one end').argParser(parseId))
    .addArgument(new Argument('<b>', 'node at the other').argParser(parseId))
    .addOption(new Option('--from <id>', 'only messages from this end').argParser(parseId));
}

function duplicateOption(): Option {
  return new Option('--duplicate <rate>', 'deliver some messages twice').argParser(parseRate);
}

function reorderOption(): Option {
  return new Option('--reorder <rate>', 'deliver some messages out of order').argParser(parseRate);
}

function setFaults(ask: AskRemote, [a, b]: readonly [number, number], options: FaultOptions, outcome: string): void {
  const { delay: delayMs, drop: dropRate, duplicate: duplicateRate, reorder: reorderRate, from } = options;
  const faults = { delayMs, dropRate, duplicateRate, reorderRate };
  const body: object = Object.fromEntries(Object.entries(faults).filter(([, value]) => value !== undefined));
  change(ask, options, { path: `/links/${a}/${b}/faults`, body: { ...body, ...direction(from, a, b) }, outcome });
}

/** `outcome`: the link's new state, for the message. */
function change(
  ask: AskRemote,
  options: FaultOptions,
  { path, body, outcome }: { path: string; body: object | undefined; outcome: string },
): void {
  const side = options.from === undefined ? '' : ` from node ${options.from}`;
  ask(options, async (remote) => {
    const link = (await remote.send('POST', path, body)) as LinkStatus;
    return done(link, `link ${nameOf(link)} ${outcome}${side}`);
  });
}

function direction(from: number | undefined, a: number, b: number): { from?: number } {
  if (from === undefined) return {};
  if (from === a || from === b) return { from };
  throw usageError(`--from must be an end of this link (${a} or ${b}), but got ${from}.`);
}

function nameOf({ ends }: LinkStatus): string {
  return ends.join('-');
}

/** Accepts "0.1" and "10%". */
export function parseRate(text: string): number {
  const [, digits, percent] = /^(\d{1,3}(?:\.\d{1,9})?)(%?)$/.exec(text) ?? [];
  const rate = Number(digits ?? NaN) / (percent === '%' ? 100 : 1);
  if (rate >= 0 && rate <= 1) return rate;
  throw new InvalidArgumentError('It must be a fraction such as 0.1 or 10%.');
}

/** Accepts "20ms", or a range such as "5ms..20ms". */
function parseDelay(text: string): Delay {
  const [fromMs = 0, toMs, ...more] = text.split('..').map(parseDelayTime);
  if (more.length > 0) throw new InvalidArgumentError('It must be a time such as 20ms or 5ms..20ms.');
  if (toMs === undefined) return fromMs;
  if (fromMs <= toMs) return [fromMs, toMs];
  throw new InvalidArgumentError(
    `The range begins at ${fromMs} ms, but ends at ${toMs} ms. Put the shorter time first.`,
  );
}

/** Requires a unit, since other flags read a bare number as seconds, which is rarely meant for a link. */
function parseDelayTime(text: string): number {
  if (/^0(ms|s)?$/.test(text)) return 0;
  if (/^[\d.]+$/.test(text)) throw new InvalidArgumentError(`${text} needs a unit, such as ${text}ms or ${text}s.`);
  return parseDuration(text);
}

function delayText(delay: Delay): string {
  return `delayed by ${[delay]
    .flat()
    .map((each) => (each % 1_000 === 0 ? `${each / 1_000} s` : `${each} ms`))
    .join(' to ')}`;
}
