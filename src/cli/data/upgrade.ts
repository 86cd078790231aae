/** `conclave upgrade`: activates the newest metadata rules or a definition's version on an etcd prefix. */

import { describeDifference, type ResultDifference } from '../../consensus/state-machine/result-difference.js';
import { invalid, messageOf } from '../../base/errors/errors.js';
import { resolveAccess, resolveMachineOptions } from '../../etcd/connect-options.js';
import { startEtcdHost, type EtcdHost } from '../../etcd/etcd-host.js';
import { get, unconditional } from '../../etcd/log/kv.js';
import { keys } from '../../etcd/log/layout.js';
import { withEtcdKeys } from '../../etcd/migration/etcd-keys.js';
import { upgradeRules, type EtcdPlace, type UpgradeReport } from '../../index.js';
import { printable, printableJson } from '../../base/text/printable.js';
import { CommandError, ExitCode, remark } from '../errors.js';
import { readLocation, withAdvice } from '../etcd-options.js';
import { MAX_TIMEOUT_MS } from '../options.js';
import { createProgress } from '../output/progress.js';
import { coloursFor } from '../output/screen.js';
import { loadMachine } from '../up/machine-module.js';
import type { Terminal } from '../output/terminal.js';
import { describeVersionChange, type UpgradeRequest, type VersionChange } from './upgrade-command.js';

const OWN_ENVIRONMENT =
  "With --state-machine, this command's own code and environment count, such as its time zone: a new version starts from the state that it computes. To use those of the service, run conclave upgrade --url instead.";
const SNAPSHOT_TIMEOUT_MS = 60_000;

/** Returns the exit code. */
export async function upgrade(request: UpgradeRequest, terminal: Terminal): Promise<number> {
  const { stdout } = terminal;
  const location = await readLocation(request.etcd);
  if (request.stateMachine !== undefined) {
    const { from, to } = await upgradeMachine(request.stateMachine, location, terminal);
    const text = describeVersionChange({ from, to });
    stdout.write(
      `${request.output === 'json' ? printableJson({ from, to }) : printable(`${location.prefix} ${text}`)}\n`,
    );
    return ExitCode.ok;
  }
  const report = await upgradeRules(location).catch((error: unknown) => {
    throw withAdvice(error, location);
  });
  stdout.write(`${request.output === 'json' ? printableJson(report) : reportText(report, location.prefix)}\n`);
  return ExitCode.ok;
}

/** Joins the prefix as one more replica, since the migration is tried on the state first. */
async function upgradeMachine(
  stateMachine: URL,
  location: EtcdPlace,
  { stderr, environment, interrupt: signal }: Terminal,
): Promise<VersionChange> {
  await loadMachine(stateMachine.href);
  remark(stderr, OWN_ENVIRONMENT);
  const progress = createProgress(stderr, coloursFor(stderr, environment));
  progress.begin(`Upgrading ${location.prefix}`);
  let replica: EtcdHost | undefined;
  try {
    await demandLog(location);
    const options = resolveMachineOptions({ engine: 'etcd', ...location, stateMachine, signal });
    replica = await startEtcdHost({ ...options, snapshotsOnlyOnRequest: true });
    const { version: from = 1, divergence } = await replica.report();
    if (divergence !== undefined) throw refuseDiverged(divergence);
    // A migration takes as long as the state is large.
    const { version: to } = await replica.upgrade({ signal, timeoutMs: MAX_TIMEOUT_MS });
    if (to > from)
      await replica.takeSnapshot({ signal, timeoutMs: SNAPSHOT_TIMEOUT_MS }).catch((error: unknown) => {
        progress.stop();
        remark(
          stderr,
          `The upgrade is in the log, but in no snapshot yet, so keep previous. Cause: ${messageOf(error)}`,
        );
      });
    return { from, to };
  } catch (error) {
    throw withAdvice(error, location);
  } finally {
    progress.stop();
    await replica?.close();
  }
}

/** Its migration would count as the acknowledged one, and so make the service's correct processes diverge. */
function refuseDiverged(divergence: ResultDifference): CommandError {
  return new CommandError(
    `Nothing was upgraded, since ${describeDifference(divergence)}. Use --url, or run this command with the service's code and environment, such as its time zone.`,
    ExitCode.failure,
  );
}

/** A replica would create the log of a mistyped prefix. */
async function demandLog(location: EtcdPlace): Promise<void> {
  const { found } = await withEtcdKeys(resolveAccess(location), (etcd) => etcd.txn(unconditional(get(keys.head))));
  if (found[0]?.[0] !== undefined) return;
  throw invalid(`No log exists under the prefix ${location.prefix}. Check --prefix. A new log needs no upgrade.`);
}

function reportText({ from, to, changes }: UpgradeReport, prefix = ''): string {
  if (from === to) return `${prefix} already has the newest rules: version ${to}`;
  return [`${prefix} now has version ${to} of the rules; it had version ${from}`, ...changes].join('\n');
}
