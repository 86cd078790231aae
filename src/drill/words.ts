/** Formats numbers and times for the report. */

export function seconds(ms: number): string {
  return `${Math.round(ms / 100) / 10} s`;
}

export function roughly(ms: number): string {
  return ms < 120_000 ? `${Math.ceil(ms / 1000)} s` : `${Math.round(ms / 60_000)} min`;
}
