/**
 * What Apache Kafka refuses. A strict broker refuses it too, and a lenient one accepts it. Both report a finding, once
 * for each rule and client. The option `advice` adds findings about what Kafka allows.
 */
import type { RequestHeader } from '../../protocol/frames.ts';
import { wayOut } from '../../../base/errors/strict-advice.ts';
import { setNewest } from '../../../base/collections/recent-map.ts';

export interface Finding {
  /** Names the check, such as `short-session-timeout`. */
  readonly rule: string;
  /** Null if the client sent no client id. */
  readonly clientId: string | null;
  /** What the client did the first time, and what Apache Kafka does then, or what to do instead. */
  readonly message: string;
}

/** A finding, with what brokers and their host need to merge it with others. */
export interface FindingEntry extends Finding {
  /** A rule is reported once for each subject. */
  readonly subject: string | null;
  /** When a strict broker last refused a request under this rule, in Unix ms. Null: it was accepted. */
  readonly refusedAt: number | null;
}

/** A client has shown that it copes with Kafka's refusal under this rule. */
export interface Exemption extends Pick<FindingEntry, 'rule' | 'subject'> {
  readonly kind: 'exemption';
}

/** The rule of a finding that holds only until its client asks for the topic again, as most clients do. */
export const TOPIC_BEING_CREATED = 'topic-being-created';

/** The limit on findings. Clients that make up a new id for each connection would otherwise fill the memory. */
const MAX_FINDINGS = 1_000;
/** The rule of the final finding, which says that further findings were dropped. */
const TOO_MANY = 'too-many-findings';

export class Findings {
  readonly #known = new Map<string, FindingEntry>();
  /** The rule of each exemption. Those of clients survive a reset, since the clients may too. */
  readonly #exempt = new Map<string, string>();
  /** Called for a new finding, and for each later refusal under its rule. */
  onEntry: (entry: FindingEntry, isNew: boolean) => void = () => undefined;
  onExemption: (exemption: Exemption) => void = () => undefined;

  /** `describe` is called only for a new finding. */
  add(rule: string, clientId: string | null, describe: () => string, subject = clientId): void {
    this.record({ rule, clientId, subject, refusedAt: null }, describe);
  }

  record({ rule, clientId, subject, refusedAt }: Omit<FindingEntry, 'message'>, describe: () => string): void {
    const key = keyOf(rule, subject);
    const known = this.#known.get(key);
    if (known?.refusedAt === refusedAt || this.#exempt.has(key)) return;
    if (known === undefined && this.#known.size >= MAX_FINDINGS && rule !== TOO_MANY) {
      this.add(TOO_MANY, null, () => `only the first ${MAX_FINDINGS} findings are listed; a reset makes room for more`);
      return;
    }
    const entry = { rule, clientId, message: known?.message ?? describe(), subject, refusedAt };
    this.#known.set(key, entry);
    this.onEntry(entry, known === undefined);
  }

  exempt(rule: string, subject: string | null): void {
    const key = keyOf(rule, subject);
    if (!this.#exempt.has(key)) this.onExemption({ kind: 'exemption', rule, subject });
    setNewest(this.#exempt, key, rule, MAX_FINDINGS);
    this.#known.delete(key);
  }

  has({ rule, subject }: FindingEntry): boolean {
    return this.#known.has(keyOf(rule, subject));
  }

  /** `refusedSince`: lists only what a strict broker has refused from this time on. */
  list(refusedSince?: number): Finding[] {
    const isWanted = ({ refusedAt }: FindingEntry): boolean =>
      refusedSince === undefined || (refusedAt !== null && refusedAt >= refusedSince);
    return [...this.#known.values()].filter(isWanted).map(findingOf);
  }

  reset(): void {
    this.#known.clear();
    for (const [key, rule] of this.#exempt) if (rule === TOPIC_BEING_CREATED) this.#exempt.delete(key);
  }
}

function keyOf(rule: string, subject: string | null): string {
  return `${rule} ${subject ?? ''}`;
}

export function findingOf({ rule, clientId, message }: Finding): Finding {
  return { rule, clientId, message };
}

interface CheckedRequest {
  readonly broker: {
    readonly options: { readonly strict: boolean };
    readonly findings: Findings;
    readonly shell: { unixMs(): number };
  };
  readonly header: Pick<RequestHeader, 'clientId'>;
  readonly isOwn?: true | undefined;
}

/**
 * Call this for a request that Apache Kafka refuses. Returns whether this broker refuses it too. `describe` continues a
 * sentence whose subject is the client: "sent …; Apache Kafka responds with …".
 */
export function refusesLikeKafka(
  { broker, header: { clientId }, isOwn }: CheckedRequest,
  rule: string,
  describe: () => string,
  subject = clientId,
): boolean {
  const { strict } = broker.options;
  const message = (): string => `${nameClient(clientId)} ${describe()}${strict ? `. ${wayOut(rule)}` : ''}`;
  if (!isOwn)
    broker.findings.record({ rule, clientId, subject, refusedAt: strict ? broker.shell.unixMs() : null }, message);
  return strict;
}

export function nameClient(clientId: string | null): string {
  return clientId ? `client ${clientId}` : 'a client without an id';
}
