/** Made-up figures in the form that a run gives them. */
import type { Answer } from '../../bench/report/compare.ts';

export function answer(name: string, value: number, more: Partial<Answer> = {}): Answer {
  return { question: 'clients', name, value, unit: 'ops/s', note: '', ...more };
}
