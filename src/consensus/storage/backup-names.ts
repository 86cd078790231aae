/** The names in a data folder of the states that were saved before upgrades, and of the marks beside them. Pure. */

export interface Backup {
  readonly name: string;
  /** The version to which the upgrade led. */
  readonly version: number;
  /** Counts the backups before that version, from 1. */
  readonly number: number;
}

/** An empty file which says that a backup was saved after a differing replay. */
export interface Mark {
  readonly name: string;
  readonly backup: string;
  readonly version: number;
  /** The log index of the backup's state. */
  readonly index: number;
}

/** The oldest comes first. */
export function findBackups(names: readonly string[]): Backup[] {
  const backups = names.flatMap((name) => {
    const [, version, number = 1] = /^before-version-(\d+)(?:-(\d+))?\.snapshot$/.exec(name) ?? [];
    return version === undefined ? [] : [{ name, version: Number(version), number: Number(number) }];
  });
  return backups.sort((one, other) => one.version - other.version || one.number - other.number);
}

/** It fills no gap, so that the highest number is always the newest. */
export function nextBackupName(names: readonly string[], version: number): string {
  const newest = findBackups(names).findLast((backup) => backup.version === version);
  return `before-version-${version}${newest === undefined ? '' : `-${newest.number + 1}`}.snapshot`;
}

export function markOf(backup: string, index: number): string {
  return `${backup}.replay-differed-${index}`;
}

/** In the order of the log. */
export function findMarks(names: readonly string[]): Mark[] {
  const marks = names.flatMap((name) => {
    const [, backup, version, index] =
      /^(before-version-(\d+)(?:-\d+)?\.snapshot)\.replay-differed-(\d+)$/.exec(name) ?? [];
    return backup === undefined ? [] : [{ name, backup, version: Number(version), index: Number(index) }];
  });
  return marks.sort((one, other) => one.index - other.index);
}
