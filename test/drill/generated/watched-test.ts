/** A test that Conclave watches. It keeps what the report and the errors of its waits have said. */
import { ClusterError } from '../../../src/index.ts';
import type { Interval } from './ledger.ts';
import { ORDERS } from './plan.ts';
import { Scenario } from './scenario.ts';

const IN_VAIN = { timeoutMs: 600 };

/** A text of Conclave, and when it was made. */
export interface Said extends Interval {
  readonly lines: readonly string[];
}

export class WatchedTest extends Scenario {
  beginning: Interval = { began: 0, ended: 0 };
  /** The last wait that has run out. */
  wait: (Interval & { readonly subject: string; readonly atLeast: number | null }) | null = null;
  readonly said: Said[] = [];
  #report = (): Promise<string[]> => Promise.resolve([]);

  async begin(): Promise<void> {
    const began = Date.now();
    const watch = this.cluster.watchTest();
    this.beginning = { began, ended: Date.now() };
    this.#report = () => watch.report();
    // The brokers answer in order, so they have now noted where the logs end.
    await this.cluster.metrics();
  }

  async waitFor(subject: string, atLeast: number | null): Promise<void> {
    const began = Date.now();
    const waiting =
      atLeast === null
        ? this.cluster.waitForGroup(subject, IN_VAIN)
        : this.cluster.topic(subject).messages({ ...IN_VAIN, atLeast });
    const error = await waiting.catch((thrown: unknown) => thrown);
    if (!(error instanceof ClusterError) || error.code !== 'Timeout') throw new Error('the wait has not run out');
    this.wait = { subject, atLeast, began: began + IN_VAIN.timeoutMs, ended: Date.now() };
    // What comes before is the wait's own text, and no part of the report.
    const lines = /\. ((?:Cause|Fault|Refused|Written|Client): .*)/s.exec(error.message)?.slice(1) ?? [];
    this.said.push({ ...this.wait, lines });
  }

  async report(): Promise<void> {
    if (this.plan.stopsBeforeReport) await this.service?.stop();
    const began = Date.now();
    const lines = await this.#report();
    this.said.push({ began, ended: Date.now(), lines });
  }

  async sendAndWait(subject = 'bills', atLeast: number | null = 1): Promise<void> {
    await this.send(ORDERS);
    await this.waitFor(subject, atLeast);
  }

  /** Starts a service whose work begins only with the call of the result. */
  async startSlow(): Promise<() => void> {
    const { promise: slowUntil, resolve: release } = Promise.withResolvers<void>();
    await this.start({ slowUntil });
    return release;
  }
}
