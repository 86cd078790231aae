/**
 * Runs programs with Kafka's Java client. For the loads of `Loads.java`, it measures the CPU time that the brokers take
 * meanwhile.
 */
import { fileURLToPath } from 'node:url';
import { startLineProgram, type LineProgram } from '../load/line-program.ts';
import type { Brokers } from './contenders.ts';
import { javaArguments } from './jars.ts';

export type Method =
  | 'produce'
  | 'produceLz4'
  | 'produceZstd'
  | 'consume'
  | 'share'
  | 'sendOne'
  | 'passOn'
  | 'commit'
  | 'transact';

export interface Round {
  /** Messages, commits or transactions a second. */
  readonly rate: number;
  /** The brokers' CPU time per message, commit or transaction. */
  readonly cpuUs: number;
  /** Wake-ups of broker threads per message, commit or transaction. NaN if the brokers run in other processes. */
  readonly wakeUps: number;
}

export interface RoundSize {
  /** How long a load of single steps runs. */
  readonly runMs: number;
  /** How many messages are produced and consumed in bulk. */
  readonly messages: number;
}

export interface JavaClient extends Disposable {
  run(method: Method, brokers: Brokers, topic: string): Promise<Round>;
}

function sleepsOf({ processes }: Brokers): number {
  return processes === null ? process.resourceUsage().voluntaryContextSwitches : Number.NaN;
}

export function startJava(jars: string, file: 'Loads.java' | 'Cycle.java' | 'Suite.java'): LineProgram {
  const source = fileURLToPath(new URL(file, import.meta.url));
  return startLineProgram("Kafka's Java client", 'java', javaArguments(jars, [], [source]));
}

export function startJavaClient(jars: string, { runMs, messages }: RoundSize): JavaClient {
  const java = startJava(jars, 'Loads.java');
  return {
    async run(method, brokers, topic) {
      java.write(`${method} ${brokers.addresses.join()} ${topic} ${runMs} ${messages}`);
      await java.read();
      const cpuBefore = brokers.cpuMs();
      const sleepsBefore = sleepsOf(brokers);
      const [, count, rate] = (await java.read()).split(' ');
      const cpuMs = brokers.cpuMs() - cpuBefore;
      const sleeps = sleepsOf(brokers) - sleepsBefore;
      await java.read();
      return { rate: Number(rate), cpuUs: (1_000 * cpuMs) / Number(count), wakeUps: sleeps / Number(count) };
    },
    [Symbol.dispose]: () => java[Symbol.dispose](),
  };
}
