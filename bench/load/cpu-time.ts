/**
 * The processor time that this process takes for some work. The threads of the garbage collector are included.
 */
export function cpuTimeNs(work: () => void): number {
  const before = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) * 1000;
}
