/** Numbers and times as the report words them. */

/** "1 message was", "2 messages were". */
export function counted(count: number, noun: string, verb?: 'was'): string {
  const words = count === 1 ? [noun, verb] : [`${noun}s`, verb && 'were'];
  return [count, ...words].filter((word) => word !== undefined).join(' ');
}

export function seconds(ms: number): string {
  return `${Math.round(ms / 100) / 10} s`;
}

export function roughly(ms: number): string {
  return ms < 120_000 ? `${Math.ceil(ms / 1000)} s` : `${Math.round(ms / 60_000)} min`;
}
