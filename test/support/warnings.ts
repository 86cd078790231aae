/** Collects Conclave's process warnings. */
import { setImmediate } from 'node:timers/promises';

export async function warningsOf(work: (soFar: readonly string[]) => unknown): Promise<string[]> {
  const messages: string[] = [];
  const collect = ({ name, message }: Error): void => {
    if (name === 'ConclaveWarning') messages.push(message);
  };
  // Node emits a warning in the next tick, so earlier ones may still be pending.
  await setImmediate();
  process.on('warning', collect);
  try {
    await work(messages);
    await setImmediate();
  } finally {
    process.off('warning', collect);
  }
  return messages;
}
