/** The names in a data folder of the states that were saved before upgrades, and of the marks beside them. Pure. */

export interface Backup {
  readonly name: string;
  /** The version to which the upgrade led. */
  readonly version: number;
  /** Counts the backups before that version, from 1. */
  readonly number: number;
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

/** The name of the empty file by which release 1.4.0 has marked a backup that it saved after a differing replay. */
export function findMark(names: readonly string[], backup: string): string | undefined {
  return names.find((name) => name.startsWith(`${backup}.replay-differed-`));
}
