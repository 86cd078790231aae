/** The values of `--env`: `NAME`, which gets the addresses of all brokers, or `NAME=TEMPLATE`. */

import { InvalidArgumentError } from 'commander';
import type { Cluster } from '../../index.ts';

type Addresses = Pick<Cluster, 'bootstrapServers' | 'schemaRegistryUrl'>;

/** Matches a placeholder. Other braces are literal text, so that a template can be JSON. */
const PLACEHOLDER = /\{[\w.-]+\}/g;

function valuesOf({ bootstrapServers, schemaRegistryUrl = '' }: Addresses): ReadonlyMap<string, string> {
  const [address = ''] = bootstrapServers;
  const [, host = '', port = ''] = /^\[?(.*?)\]?:(\d+)$/.exec(address) ?? [];
  const values = { servers: bootstrapServers.join(), address, host, port, registry: schemaRegistryUrl };
  return new Map(Object.entries(values).map(([name, value]) => [`{${name}}`, value]));
}

/** Adds one entry for each name in `text`. */
export function parseVariables(text: string, before: string[] = []): string[] {
  const [list = '', template = ''] = text.split(/(=.*)/s);
  const names = list.split(',');
  if (!names.every((name) => /^[a-z_][\w.-]*$/i.test(name))) {
    throw new InvalidArgumentError(
      "It must be NAME or NAME=TEMPLATE, such as KAFKA_BROKERS or 'URL=kafka://{address}'.",
    );
  }
  if (names.includes('CONCLAVE_URL'))
    throw new InvalidArgumentError('That variable is reserved for the URL of the HTTP service.');
  const known = [...valuesOf({ bootstrapServers: [], schemaRegistryUrl: undefined }).keys()];
  const unknown = template.match(PLACEHOLDER)?.find((placeholder) => !known.includes(placeholder));
  if (unknown !== undefined) throw new InvalidArgumentError(`${unknown} is not one of ${known.join(', ')}.`);
  return [...before, ...names.map((name) => name + template)];
}

/** Of two entries with the same name, the later one wins. */
export function fillVariables(entries: readonly string[], cluster: Addresses): Record<string, string> {
  const values = valuesOf(cluster);
  return Object.fromEntries(
    entries.map((entry) => {
      const [name = '', template = '{servers}'] = entry.split(/=(.*)/s);
      return [name, template.replace(PLACEHOLDER, (placeholder) => values.get(placeholder) ?? placeholder)];
    }),
  );
}
