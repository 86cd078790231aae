/** `conclave chaos` and `conclave disturb-calls`: faults that test the error handling of a cluster's callers. */
import { Option, type Command } from 'commander';
import { printableJson } from '../../base/text/printable.ts';
import { packageVersion } from '../../base/versions/package-version.ts';
import { describeCallFault } from '../../cluster/faults/call-fault-text.ts';
import type { FaultInForce } from '../../cluster/kafka/faults/faults-in-force.ts';
import type { CallFault, ChaosStep } from '../../index.ts';
import type { ChaosState } from '../../service/routes/call-fault-routes.ts';
import { CommandError, ExitCode, usageError } from '../errors.ts';
import { parseDuration } from '../options.ts';
import { eventLine } from '../output/event-lines.ts';
import { parseCount } from './disturb-commands.ts';
import { parseRate } from './link-commands.ts';
import { connect, ServiceError, type Remote } from './remote.ts';
import { done, type VerbResult } from './verb-result.ts';
import { givenToken, parseWholeNumber, verb, type AskRemote, type ParsedRemoteOptions } from './verbs.ts';

const POLL_INTERVAL_MS = 200;

interface ChaosFlags extends ParsedRemoteOptions {
  seed?: number;
  faults?: string[];
  for?: number;
  end?: true;
}

interface DisturbFlags extends ParsedRemoteOptions {
  error?: string;
  delay?: number;
  afterEffect?: boolean;
  late?: true;
  skip?: number;
  count?: number | 'all';
  rate?: number;
  end?: true;
}

export function callFaultCommands(ask: AskRemote): Command[] {
  return [chaosCommand(ask), disturbCallsCommand(ask)];
}

function chaosCommand(ask: AskRemote): Command {
  return verb('chaos', 'keep causing faults of nodes, links and calls, until Ctrl-C')
    .option('--seed <number>', "one seed gives one order of faults (default: the cluster's)", parseWholeNumber)
    .option('--faults <names>', 'of kill,pause,partition,delay,calls (default: all)', parseNames)
    .option('--for <duration>', 'end after this time, such as 30s, even if this command is killed', parseDuration)
    .addOption(new Option('--end', 'end the chaos that is running').conflicts(['seed', 'faults', 'for']))
    .action((flags: ChaosFlags) => {
      ask(flags, (remote, print) => (flags.end === true ? endChaos(remote) : runChaos(remote, flags, print)));
    });
}

async function runChaos(remote: Remote, flags: ChaosFlags, print: (line: string) => void): Promise<null> {
  const { url, seed, faults, for: durationMs } = flags;
  // Ctrl-C must neither lose the response with the id, nor abort the request that ends the chaos.
  const interrupt = new AbortController().signal;
  const steady = connect({
    url,
    token: givenToken(flags.token),
    version: packageVersion(),
    timeoutMs: null,
    interrupt,
  });
  const show = (json: object, line: string): void => print(flags.output === 'json' ? printableJson(json) : line);
  // This request can be interrupted, if no cluster responds.
  await remote.get('/faults');
  let state = (await steady.send('POST', '/chaos', { seed, faults, durationMs }).catch(withFlags)) as ChaosState;
  const { id } = state;
  const begun = `begun; repeat it with --seed ${String(state.seed)} --faults ${String(state.faults)}`;
  show({ id, seed: state.seed, faults: state.faults }, eventLine(Date.now(), 'chaos', begun));
  let offset = 0;
  // A wait is shown once, since its problems have numbers that keep changing.
  let shownWaitAt = -1;
  try {
    for (; ; state = (await remote.get(`/chaos/${id}?offset=${offset}`)) as ChaosState) {
      for (const step of state.history) show(step, stepLine(step));
      offset += state.history.length;
      const { waitsFor } = state;
      if (waitsFor !== undefined && shownWaitAt < offset) {
        shownWaitAt = offset;
        show({ id, waitsFor }, eventLine(Date.now(), 'chaos', `waits for a healthy cluster: ${waitsFor.join('; ')}`));
      }
      if (state.hasEnded) break;
      await remote.pause(POLL_INTERVAL_MS);
    }
  } finally {
    await steady.send('DELETE', `/chaos/${id}`);
    show({ id, hasEnded: true }, eventLine(Date.now(), 'chaos', 'ended'));
  }
  const { failure, hasExpired, faults: begunFaults = [] } = (await remote.get(`/chaos/${id}`)) as ChaosState;
  if (failure !== undefined) throw new CommandError(`The chaos could not undo a fault: ${failure}`, ExitCode.failure);
  if (hasExpired === true && offset === 0 && begunFaults.some((fault) => fault !== 'calls'))
    throw new CommandError(
      'The chaos has struck no node or link within its time. It strikes only a healthy cluster, so see conclave health.',
      ExitCode.failure,
    );
  return null;
}

function stepLine({ at, fault, nodes }: ChaosStep): string {
  return eventLine(at, fault, `${nodes.length === 1 ? 'node' : 'nodes'} ${nodes.join(', ')}`);
}

function withFlags(error: unknown): never {
  if (!(error instanceof ServiceError)) throw error;
  const message = error.message
    .replace("faults: ['calls']", '--faults calls')
    .replace(/DELETE \/v1\/chaos\/\d+/, 'conclave chaos --end');
  throw new CommandError(message, error.exitCode);
}

async function endChaos(remote: Remote): Promise<VerbResult> {
  const running = ((await remote.get('/faults')) as FaultInForce[]).find(({ path }) => path.startsWith('/v1/chaos/'));
  if (running === undefined) return done({ ended: false }, 'no chaos is running');
  await remote.send('DELETE', running.path.slice('/v1'.length));
  return done({ ended: true }, 'chaos ended');
}

function disturbCallsCommand(ask: AskRemote): Command {
  const faultFlags = ['error', 'delay', 'afterEffect', 'late', 'skip', 'count', 'rate'];
  return verb('disturb-calls', 'delay the next calls of your state machine, or make them fail')
    .argument('[names...]', 'only these commands and queries')
    .option('--error <code>', 'Timeout, NoLeader, Overloaded or OutcomeUnknown (default: drawn; none with --delay)')
    .option('--delay <time>', 'wait this long first, such as 500ms', parseDuration)
    .option('--after-effect', 'a command takes effect, and then gets OutcomeUnknown')
    .option('--no-after-effect', 'it never takes effect')
    .addOption(new Option('--late', 'it gets OutcomeUnknown, and takes effect afterwards').conflicts('afterEffect'))
    .option('--skip <count>', 'let this many calls pass first', parseWholeNumber)
    .option('--count <count>', 'how many calls, or all (default: 1, or all with --rate)', parseCount)
    .option('--rate <share>', 'hit only this share of the calls, such as 0.1 or 10%', parseRate)
    .addOption(new Option('--end', "end all faults of calls, except a chaos's").conflicts(faultFlags))
    .action((names: string[], flags: DisturbFlags) => {
      if (flags.end === true && names.length > 0)
        throw usageError('--end ends all faults of calls, and takes no names.');
      ask(flags, (remote) => (flags.end === true ? endDisturbances(remote) : disturbCalls(remote, names, flags)));
    });
}

async function disturbCalls(remote: Remote, names: string[], flags: DisturbFlags): Promise<VerbResult> {
  const { error, delay: delayMs, skip, count, rate } = flags;
  const afterEffect = flags.late === true ? 'late' : flags.afterEffect;
  const calls = names.length === 0 ? undefined : names.flatMap(parseNames);
  const fault = { calls, error, delayMs, afterEffect, skip, count, rate };
  const begun = (await remote.send('POST', '/call-disturbances', fault)) as { id: number; left: number | 'all' };
  const left = begun.left === 'all' ? Number.POSITIVE_INFINITY : begun.left;
  return done(begun, `disturbance ${begun.id} begun: ${describeCallFault({ fault: fault as CallFault, left })}`);
}

async function endDisturbances(remote: Remote): Promise<VerbResult> {
  await remote.send('DELETE', '/call-disturbances');
  return done({ ended: 'all' }, 'all disturbances of calls ended');
}

function parseNames(text: string): string[] {
  return text.split(',').map((name) => name.trim());
}
