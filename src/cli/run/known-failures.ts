/** The file of a drill's known failures: an id on each line, and remarks after `#`. */
import { existsSync, writeFileSync } from 'node:fs';
import { fails } from '../../drill/verdicts/gate.ts';
import { checkKnown } from '../../drill/verdicts/known.ts';
import type { DrillReport } from '../../drill/report.ts';
import { messageOf } from '../../base/errors/errors.ts';
import { counted } from '../../base/text/words.ts';
import { usageError } from '../errors.ts';
import { readTextFile } from '../input/text-file.ts';
import type { DrillRequest } from './drill-command.ts';

const HEADING = '# Failures that conclave drill --known lets pass. Mend them, and then remove their lines.';

export interface KnownFile {
  readonly ids: string[];
  /** Adds the new failures and removes those that are gone. Comments stay. Returns a line that says so. */
  update(report: DrillReport): string;
}

/** Rejects with a usage `CommandError`. */
export async function readKnownFailures(file: DrillRequest['known']): Promise<KnownFile> {
  if (file === null) return { ids: [], update: () => '' };
  const { path, isUpdated } = file;
  if (!isUpdated && !existsSync(path)) throw usageError(`${path} does not exist. Use --update-known to write it.`);
  const text = existsSync(path) ? await readTextFile(path) : HEADING;
  const lines = text.trimEnd().split(/\r\n?|\n/);
  const ids = lines.flatMap((line, at) => {
    try {
      if (/^\s*(#|$)/.test(line)) return [];
      checkKnown(line.trim());
      return [line.trim()];
    } catch (error) {
      throw usageError(`${path}:${at + 1}: ${messageOf(error)}`);
    }
  });
  return {
    ids,
    update({ results, gone }) {
      const added = results.filter(fails).map(({ id }) => id);
      writeFileSync(path, `${[...lines.filter((line) => !gone.includes(line.trim())), ...added].join('\n')}\n`);
      return `${path}: ${counted(added.length, 'failure')} added, and ${gone.length} removed`;
    },
  };
}
