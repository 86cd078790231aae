/** Collects the process warnings about diverged replicas. */

export async function divergenceWarnings(work: (warnings: readonly string[]) => Promise<unknown>): Promise<string[]> {
  const warnings: string[] = [];
  const collect = ({ message }: Error): void => {
    if (message.includes('diverged')) warnings.push(message);
  };
  process.on('warning', collect);
  await work(warnings).finally(() => process.off('warning', collect));
  return warnings;
}
