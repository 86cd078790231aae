/**
 * Hints that explain Kafka's error messages. Programs compare those messages, so a response never has the hint. It goes
 * to the log, and to the client's errors in `clients()` and in reports.
 */
import { setNewest } from '../../../base/collections/recent-map.ts';
import type { BrokerShell } from '../shell.ts';
import { truncateString } from './truncate-string.ts';

const MAX_HINTS = 100;

export class ErrorHints {
  /** By Kafka's message. */
  readonly #hints = new Map<string, string>();

  /** Returns whether the message is new. */
  add(message: string, hint: string): boolean {
    const key = truncateString(message);
    const isNew = !this.#hints.has(key);
    setNewest(this.#hints, key, truncateString(hint), MAX_HINTS);
    return isNew;
  }

  /** Appends the hint to a response's message, which ZooKeeper-based releases begin with the resource. */
  explain(message: string): string {
    const found = [...this.#hints].find(([known]) => message.endsWith(known));
    return found === undefined ? message : `${message} (${found[1]})`;
  }
}

interface HintedRequest {
  readonly broker: { readonly hints: ErrorHints; readonly shell: Pick<BrokerShell, 'log'> };
  readonly header: { readonly clientId: string | null };
  readonly isOwn?: true | undefined;
}

/** Returns the message for the response. Only the cluster's own helpers get the hint with it. */
export function withHint({ broker, header, isOwn }: HintedRequest, message: string, hint: string): string {
  if (isOwn) return `${message} (${hint})`;
  if (broker.hints.add(message, hint)) {
    const fields = { clientId: header.clientId, error: truncateString(message), hint: truncateString(hint) };
    broker.shell.log('warn', 'refused a request', fields);
  }
  return message;
}
