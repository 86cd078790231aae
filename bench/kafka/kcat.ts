/** Writes and reads the messages of a topic with kcat, which uses librdkafka, and measures what that takes. */
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { closeSync, openSync, writeSync } from 'node:fs';
import type { Brokers } from './contenders.ts';

const LINES_AT_ONCE = 1_000;
/** Without these settings, the consumer stops fetching for a second whenever 100,000 messages wait to be read. */
const CONSUMER = ['-X', 'queued.min.messages=10000000', '-X', 'queued.max.messages.kbytes=2000000', '-f', ''];

export interface Run {
  readonly megabytesPerSecond: number;
  /** CPU time of the brokers. */
  readonly cpuMsPerGigabyte: number;
}

export interface KcatLoad {
  readonly kcat: string;
  readonly topic: string;
  /** The number of messages for each client. */
  readonly count: number;
  readonly messageBytes: number;
  /** How many programs run side by side. */
  readonly clients: number;
}

/** Writes one message a line, all different. Returns how many. */
export function writeMessages(path: string, messageBytes: number, bytes: number): number {
  const file = openSync(path, 'w');
  const count = Math.ceil(bytes / messageBytes / LINES_AT_ONCE) * LINES_AT_ONCE;
  for (let written = 0; written < count; written += LINES_AT_ONCE) {
    const text = randomBytes(LINES_AT_ONCE * messageBytes).toString('latin1');
    const lines = Buffer.from(text.replaceAll('\n', ' '), 'latin1');
    const whole = Buffer.alloc(LINES_AT_ONCE * (messageBytes + 1), '\n');
    for (let line = 0; line < LINES_AT_ONCE; line += 1) {
      lines.copy(whole, line * (messageBytes + 1), line * messageBytes, (line + 1) * messageBytes);
    }
    writeSync(file, whole);
  }
  closeSync(file);
  return count;
}

/** `input`: the file of messages, which each client writes whole. */
export function produce(brokers: Brokers, load: KcatLoad, input: string, acks: string): Promise<Run> {
  return run(brokers, load, ['-P', '-X', `acks=${acks}`], input);
}

/** Each client reads all messages. */
export function consume(brokers: Brokers, load: KcatLoad): Promise<Run> {
  return run(brokers, load, ['-C', '-o', 'beginning', ...CONSUMER, '-c', String(load.count)], null);
}

async function run(
  brokers: Brokers,
  { kcat, topic, count, messageBytes, clients }: KcatLoad,
  words: readonly string[],
  input: string | null,
): Promise<Run> {
  const all = ['-q', '-b', brokers.addresses.join(','), '-t', topic, ...words];
  const startedAt = performance.now();
  const cpuBefore = brokers.cpuMs();
  await Promise.all(Array.from({ length: clients }, () => runKcat(brokers.name, [kcat, ...all], input)));
  const tookMs = performance.now() - startedAt;
  const cpuMs = brokers.cpuMs() - cpuBefore;
  const bytes = clients * count * messageBytes;
  return { megabytesPerSecond: bytes / 1e3 / tookMs, cpuMsPerGigabyte: (cpuMs / bytes) * 1e9 };
}

async function runKcat(name: string, [program = '', ...words]: readonly string[], input: string | null): Promise<void> {
  const file = input === null ? 'ignore' : openSync(input, 'r');
  const child = spawn(program, words, { stdio: [file, 'ignore', 'pipe'] });
  let stderr = '';
  child.stderr?.setEncoding('utf8').on('data', (text: string) => (stderr += text));
  const code = await new Promise((resolve, reject) => child.once('error', reject).once('close', resolve));
  if (typeof file === 'number') closeSync(file);
  if (code !== 0) throw new Error(`${name}: kcat ended with ${String(code)}: ${stderr}`);
}
