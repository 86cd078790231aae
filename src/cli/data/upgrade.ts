/** `conclave upgrade` without `--url`: activates the newest metadata rules on an etcd prefix. */

import { upgradeRules, type UpgradeReport } from '../../index.ts';
import { printableJson } from '../../base/text/printable.ts';
import { ExitCode } from '../errors.ts';
import { readLocation, withAdvice } from '../etcd-options.ts';
import type { Terminal } from '../output/terminal.ts';
import type { UpgradeRequest } from './upgrade-command.ts';

/** Returns the exit code. */
export async function upgrade(request: UpgradeRequest, { stdout }: Terminal): Promise<number> {
  const location = await readLocation(request.etcd);
  const report = await upgradeRules(location).catch((error: unknown) => {
    throw withAdvice(error, location);
  });
  stdout.write(`${request.output === 'json' ? printableJson(report) : reportText(report, location.prefix)}\n`);
  return ExitCode.ok;
}

function reportText({ from, to, changes }: UpgradeReport, prefix = ''): string {
  if (from === to) return `${prefix} already has the newest rules: version ${to}`;
  return [`${prefix} now has version ${to} of the rules; it had version ${from}`, ...changes].join('\n');
}
