/**
 * What Apache Kafka refuses and Conclave accepts by default. With `strict`, a broker refuses it too. Otherwise it
 * reports a finding, once for each rule and client. The option `advice` adds findings about what Kafka allows.
 */
import type { RequestHeader } from '../../protocol/frames.js';
import { setNewest } from '../../../base/collections/recent-map.js';

export interface Finding {
  /** Names the check, such as `short-session-timeout`. */
  readonly rule: string;
  /** Null if the client sent no client id. */
  readonly clientId: string | null;
  /** What the client did the first time, and what Apache Kafka does then, or what to do instead. */
  readonly message: string;
}

/** A client has shown that it copes with Kafka's refusal under this rule. */
export interface Exemption extends Pick<Finding, 'rule' | 'clientId'> {
  readonly kind: 'exemption';
}

/** The limit on findings. Clients that make up a new id for each connection would otherwise fill the memory. */
const MAX_FINDINGS = 1_000;
/** The rule of the final finding, which says that further findings were dropped. */
const TOO_MANY = 'too-many-findings';

export class Findings {
  readonly #known = new Map<string, Finding>();
  /** Exemptions survive a reset, since the clients may too. */
  readonly #exempt = new Map<string, true>();
  onNew: (finding: Finding) => void = () => undefined;
  onExemption: (exemption: Exemption) => void = () => undefined;

  /** `describe` is called only for a new finding. `subject`: a rule is reported once for each. */
  add(rule: string, clientId: string | null, describe: () => string, subject = clientId): void {
    const key = `${rule} ${subject ?? ''}`;
    if (this.#known.has(key) || this.#exempt.has(key)) return;
    if (this.#known.size >= MAX_FINDINGS && rule !== TOO_MANY) {
      this.add(TOO_MANY, null, () => `only the first ${MAX_FINDINGS} findings are listed; a reset makes room for more`);
      return;
    }
    const finding = { rule, clientId, message: describe() };
    this.#known.set(key, finding);
    this.onNew(finding);
  }

  exempt(rule: string, clientId: string | null): void {
    const key = `${rule} ${clientId ?? ''}`;
    if (!this.#exempt.has(key)) this.onExemption({ kind: 'exemption', rule, clientId });
    setNewest(this.#exempt, key, true, MAX_FINDINGS);
    this.#known.delete(key);
  }

  list(): Finding[] {
    return [...this.#known.values()];
  }

  reset(): void {
    this.#known.clear();
  }
}

interface CheckedRequest {
  readonly broker: { readonly options: { readonly strict: boolean }; readonly findings: Findings };
  readonly header: Pick<RequestHeader, 'clientId'>;
  readonly isOwn?: true | undefined;
}

/**
 * Call this for a request that Apache Kafka refuses. Returns whether this broker refuses it too. `describe` continues a
 * sentence whose subject is the client: "sent …; Apache Kafka responds with …".
 */
export function refusesLikeKafka(request: CheckedRequest, rule: string, describe: () => string): boolean {
  const { broker, header, isOwn } = request;
  if (broker.options.strict) return true;
  if (isOwn) return false;
  const { clientId } = header;
  broker.findings.add(rule, clientId, () => `${nameClient(clientId)} ${describe()}`);
  return false;
}

export function nameClient(clientId: string | null): string {
  return clientId ? `client ${clientId}` : 'a client without an id';
}
