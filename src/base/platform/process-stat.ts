/** Reads `/proc/<pid>/stat`, whose fields proc(5) lists. Only Linux has it. */
import fs from 'node:fs';
import { onLinux } from './system.ts';

/** The fields from the third on, since the second may hold spaces and parentheses. Null if they cannot be read. */
export function readProcessStat(pid: number | 'self'): string[] | null {
  if (!onLinux) return null;
  try {
    const text = fs.readFileSync(`/proc/${pid}/stat`, 'utf8');
    return text.slice(text.lastIndexOf(')') + 2).split(' ');
  } catch {
    return null;
  }
}

/** Whether another process group owns the terminal of this process, as after `&` or `bg`. False if that is unknown. */
export function isBackgroundJob(): boolean {
  const { 2: pgrp, 5: tpgid } = readProcessStat('self') ?? [];
  return Number(tpgid) > 0 && tpgid !== pgrp;
}
