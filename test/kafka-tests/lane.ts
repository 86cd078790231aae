/** Runs test classes one after another in one JVM, and starts the clusters that they ask for. */
import { appendFileSync } from 'node:fs';
import { withPorts, type ClusterPlan, type Host, type TestCluster } from './clusters.ts';
import { startJvm, type Jvm, type JvmPlace } from './jvm.ts';

export interface Job {
  /** The class, with its package. */
  readonly name: string;
  /** A regular expression for the names of the methods that run. */
  readonly methods: string;
}

export interface Outcome {
  /** `class` stands for whatever happens outside of a test method. */
  readonly method: string;
  /** Counts the runs of a method with several sets of parameters, from 1. */
  readonly run: number;
  readonly ms: number;
  /** Empty if the test has passed. */
  readonly failure: string;
}

type ClusterQuestion =
  | ({ kind: 'start' } & ClusterPlan)
  | { kind: 'switch'; cluster: number; broker: number; isRunning: boolean }
  | { kind: 'stop'; cluster: number };
type Question = ClusterQuestion | { kind: 'next' } | ({ kind: 'result' } & Outcome);

export class Lane implements Disposable {
  readonly #host: Host;
  readonly #clusters = new Map<number, TestCluster>();
  #lastCluster = 0;
  #jvm: Jvm<Question> | null = null;
  #classPath = '';

  constructor(host: Host) {
    this.#host = host;
  }

  async run(job: Job, place: JvmPlace, report: (outcome: Outcome) => void): Promise<void> {
    const jvm = await this.#idleJvm(place);
    appendFileSync(place.log, `====== ${job.name}\n`);
    jvm.respond(job);
    for (let question = await jvm.read(); question?.kind !== 'next'; question = await jvm.read()) {
      if (question === null) {
        this.#jvm = null;
        report({ method: 'class', run: 0, ms: 0, failure: `the JVM has ended or hung: see ${place.log}` });
        break;
      }
      if (question.kind === 'result') {
        const { kind: _kind, ...outcome } = question;
        report(outcome);
        jvm.respond({});
      } else jvm.respond(await this.#serve(question).catch((error: unknown) => ({ error: String(error) })));
    }
    // A failed test may have left its cluster running.
    for (const cluster of this.#clusters.keys()) await this.#serve({ kind: 'stop', cluster });
  }

  [Symbol.dispose](): void {
    this.#jvm?.[Symbol.dispose]();
    this.#host[Symbol.dispose]();
  }

  async #idleJvm(place: JvmPlace): Promise<Jvm<Question>> {
    if (this.#jvm !== null && this.#classPath === place.classPath) return this.#jvm;
    this.#jvm?.[Symbol.dispose]();
    this.#classPath = place.classPath;
    this.#jvm = startJvm(place, ['standin.Runner']);
    await this.#jvm.read();
    return this.#jvm;
  }

  async #serve(question: ClusterQuestion): Promise<object> {
    if (question.kind === 'start') {
      const brokers = question.brokers.map(withPorts);
      const started = await this.#host.start({ ...question, brokers: brokers.map(({ settings }) => settings) });
      this.#clusters.set(++this.#lastCluster, started);
      return { cluster: this.#lastCluster, ports: brokers.map(({ ports }) => ports) };
    }
    const cluster = this.#clusters.get(question.cluster);
    if (question.kind === 'switch') await cluster?.setRunning(question.broker, question.isRunning);
    else if (this.#clusters.delete(question.cluster)) await cluster?.stop();
    return {};
  }
}
