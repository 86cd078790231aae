/** Counts things in words. */

/** "1 topic", "2 topics". With a verb: "1 message was", "2 messages were". */
export function counted(count: number, noun: string, verb?: 'was'): string {
  const words = count === 1 ? [noun, verb] : [`${noun}s`, verb && 'were'];
  return [count, ...words].filter((word) => word !== undefined).join(' ');
}
