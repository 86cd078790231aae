/** Explains a start that has timed out while it waited for its last links. */
import { ClusterError } from '../base/errors/errors.ts';
import type { LinkHost } from './hosts/link-host.ts';

/** Returns the error, with a sentence for each link that is not connected. Call it while the links still run. */
export async function withUnconnectedLinks(error: unknown, links: readonly LinkHost[]): Promise<unknown> {
  if (!(error instanceof ClusterError) || error.code !== 'Timeout') return error;
  const sentences = await Promise.all(links.map(describeUnconnected));
  return new ClusterError(error.code, [error.message, ...sentences.flat()].join(' '), error.details);
}

async function describeUnconnected(link: LinkHost): Promise<string[]> {
  const name = link.ends.join('-');
  if ((await link.metrics()) === null) return [`The thread of link ${name} does not respond.`];
  const { state, lastError = 'no handshake has ended' } = await link.status();
  return state === 'connected' ? [] : [`Link ${name} is not connected: ${lastError}.`];
}
