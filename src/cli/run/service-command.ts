/** Runs the command of `--service` in a shell, with the variables of the test and the addresses of its own listener. */

import { SERVICE_LISTENER, Service, type Owns, type ServiceProcess } from '../../drill/service/service.ts';
import { excerptOf } from '../../drill/output/excerpt.ts';
import { messageOf } from '../../base/errors/errors.ts';
import type { GivenCluster } from '../launch/cluster-pool.ts';
import { fillVariables } from './address-templates.ts';
import { followOutput, startChild, type TextSink } from './child.ts';
import { FreshStart } from './fresh-start.ts';
import { readyCheckOf } from './ready-check.ts';
import { ADDRESS_ADVICE, type TestCommand } from './run-command.ts';

/** A longer line is passed on in parts. */
const MAX_LINE_LENGTH = 1024 * 1024;

interface Surroundings {
  /** The test's environment. */
  readonly environment: NodeJS.ProcessEnv;
  readonly owns: Owns;
  /** Masks the passwords in a string that a report may quote. */
  readonly hide: (text: string) => string;
  readonly connectTimeoutMs: number;
  /** Gets whole lines, each of which names its instance. */
  readonly write: (lines: string) => void;
}

/**
 * Returns the user's service, or null if there is none. It is restarted after each reset that has something to undo.
 */
export function serviceOf(request: TestCommand, given: GivenCluster, surroundings: Surroundings): Service | null {
  const { service: command, variables, ready } = request;
  const { cluster } = given;
  if (command === null) return null;
  const own = cluster.brokerIds.flatMap((id) =>
    cluster.broker(id).listeners.flatMap(({ name, address }) => (name === SERVICE_LISTENER ? [address] : [])),
  );
  const addresses = { bootstrapServers: own, schemaRegistryUrl: cluster.schemaRegistryUrl };
  const environment = {
    // Python keeps back what it prints to a pipe, and a kill would lose that.
    PYTHONUNBUFFERED: '1',
    ...surroundings.environment,
    ...(own.length > 0 && fillVariables(['KAFKA_BOOTSTRAP_SERVERS', ...variables], addresses)),
  };
  let starts = 0;
  const launch = (number: number): ServiceProcess => {
    const mark = (starts += 1) === 1 ? '[service]' : `[service ${starts}]`;
    const write = (lines: readonly string[]): void =>
      surroundings.write(lines.map((line) => `${mark} ${line}\n`).join(''));
    const started = startProcess(command, { ...environment, CONCLAVE_INSTANCE: String(number) }, write);
    return { ...started, lastError: () => excerptOf(surroundings.hide(started.lastError()), 'end').trim() };
  };
  const { connectTimeoutMs, owns } = surroundings;
  const service = new Service({
    cluster,
    launch,
    owns,
    hasListener: own.length > 0,
    readyCheck: ready === null ? null : readyCheckOf(ready, surroundings.environment['CONCLAVE_JOB'] ?? '1'),
    freshness: new FreshStart(cluster),
    connectTimeoutMs,
    addressAdvice: ADDRESS_ADVICE,
  });
  given.wrapResets((reset, addsParts) => service.around(reset, addsParts));
  return service;
}

function startProcess(
  command: string,
  environment: NodeJS.ProcessEnv,
  write: (lines: readonly string[]) => void,
): ServiceProcess {
  const child = startChild(command, {
    environment,
    stdio: ['ignore', 'pipe', 'pipe'],
    hasOwnGroup: true,
  });
  let last = '';
  const inLines = (): TextSink => {
    let rest = '';
    return (text) => {
      const lines = (rest + (text ?? '')).split('\n');
      rest = lines.pop() ?? '';
      if (rest !== '' && (text === null || rest.length > MAX_LINE_LENGTH)) {
        lines.push(rest);
        rest = '';
      }
      last = lines.findLast(namesError) ?? (namesError(last) ? last : (lines.findLast(Boolean) ?? last));
      if (lines.length > 0) write(lines);
    };
  };
  return {
    ended: followOutput(child, inLines).then(
      ({ exitCode, signal }) => (signal === null ? `exited with ${exitCode}` : `ended with ${signal}`),
      (error: unknown) => `failed (${messageOf(error)})`,
    ),
    lastError: () => last,
    signal: (signal) => child.kill(signal),
    end: (graceMs) => child.endAll(graceMs),
  };
}

/** Whether a line states an error. The last line of output is often a stack frame or Node's version instead. */
function namesError(line: string): boolean {
  return /^\S.*(?:error|exception|in use|only one usage)|^(?:error|exception)/i.test(line);
}
