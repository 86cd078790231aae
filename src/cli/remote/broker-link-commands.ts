/** The verbs of `conclave broker` for the links through which brokers follow one another. */

import { Argument, type Command } from 'commander';
import type { BrokerLinkStatus } from '../../index.js';
import { done, rowsOf } from './answer.js';
import { usageError } from '../errors.js';
import { parseDuration, parseId } from '../options.js';
import { formatDuration, type Column } from '../output/tables.js';
import { readingVerb, verb, type AskRemote, type ParsedRemoteOptions } from './verbs.js';

const COLUMNS: readonly Column<BrokerLinkStatus>[] = [
  { heading: 'LINK', text: ({ ends }) => ends.join('-') },
  {
    heading: 'STATE',
    text: ({ isCut }) => (isCut ? 'cut' : 'connected'),
    colour: ({ isCut }) => (isCut ? 'red' : 'green'),
  },
  { heading: 'DELAY', text: ({ delayMs }) => (delayMs === 0 ? '-' : formatDuration(delayMs)), align: 'right' },
];

export function brokerLinkVerbs(ask: AskRemote): Command[] {
  const linkVerb = (name: string, description: string, [a, b] = ['<a>', '<b>']): Command =>
    verb(name, description)
      .addArgument(new Argument(a, 'broker at one end').argParser(parseId))
      .addArgument(new Argument(b, 'broker at the other').argParser(parseId));
  const change = (options: ParsedRemoteOptions, path: string, outcome: string, body?: object): void => {
    ask(options, async (remote) => {
      const link = (await remote.send('POST', `/broker-links/${path}`, body)) as BrokerLinkStatus;
      return done(link, `link of brokers ${link.ends.join('-')} ${outcome}`);
    });
  };
  return [
    readingVerb('links', 'list the links between brokers with their faults').action((options: ParsedRemoteOptions) => {
      ask(options, async (remote) => rowsOf((await remote.get('/broker-links')) as BrokerLinkStatus[], COLUMNS));
    }),
    linkVerb('cut', 'cut the link between two brokers; clients still reach both').action(
      (a: number, b: number, options: ParsedRemoteOptions) => change(options, `${a}/${b}/cut`, 'cut'),
    ),
    linkVerb('delay', 'delay the replication between two brokers')
      .addArgument(new Argument('<time>', 'such as 200ms').argParser(parseDuration))
      .action((a: number, b: number, ms: number, options: ParsedRemoteOptions) => {
        change(options, `${a}/${b}/delay`, 'delayed', { ms });
      }),
    linkVerb('heal', 'restore a link between brokers, or all of them', ['[a]', '[b]']).action(
      (a: number | undefined, b: number | undefined, options: ParsedRemoteOptions) => {
        if (a !== undefined && b !== undefined) change(options, `${a}/${b}/heal`, 'healed');
        else if (a !== undefined) throw usageError('name both ends of the link, such as: broker heal 1 2');
        else
          ask(options, async (remote) =>
            done(await remote.send('POST', '/broker-links/heal'), 'all links of brokers healed'),
          );
      },
    ),
  ];
}
