/** The commands that keep tests apart: `clear`, `reset`, `baseline` and `wait-for-idle`. */
import { Option, type Command } from 'commander';
import { remark } from '../errors.ts';
import { parseTimeout } from '../options.ts';
import { done } from './verb-result.ts';
import { commitsOption, keptTopicOption, quietOption, testOptionsIn, type ParsedTestOptions } from './test-options.ts';
import { verb, type AskRemote, type ParsedRemoteOptions } from './verbs.ts';

const WAIT_MS = 60_000;

interface IsolationOptions extends ParsedRemoteOptions, ParsedTestOptions {
  idleTimeout?: number;
  rejoinTimeout?: number;
}

export function isolationCommands(ask: AskRemote): Command[] {
  return [clearCommand(ask), resetCommand(ask), baselineCommand(ask), waitForIdleCommand(ask)];
}

function clearCommand(ask: AskRemote): Command {
  return verb('clear', 'between tests: delete all messages and end all faults, while clients go on')
    .addOption(durationOption('--idle-timeout', 'first wait at most this long for work in flight'))
    .addOption(quietOption())
    .addOption(keptTopicOption())
    .addOption(commitsOption())
    .action((options: IsolationOptions) => {
      ask({ timeout: WAIT_MS, ...options }, async (remote, _, takeOver) => {
        const body = { idleTimeoutMs: options.idleTimeout, ...testOptionsIn(options) };
        const { busy } = (await remote.send('POST', '/clear', body)) as { busy: string[] };
        for (const sentence of busy) remark(takeOver().stderr, `still busy: ${sentence}`);
        return done({ cleared: true, busy }, 'cluster cleared');
      });
    });
}

function resetCommand(ask: AskRemote): Command {
  return verb('reset', 'between tests: delete all topics and groups, and end all faults')
    .addOption(durationOption('--rejoin-timeout', 'then wait at most this long until connected consumers are back'))
    .action((options: IsolationOptions) => {
      ask(options, async (remote) => {
        await remote.send('POST', '/reset', { rejoinTimeoutMs: options.rejoinTimeout });
        return done({ reset: true }, 'cluster reset');
      });
    });
}

function baselineCommand(ask: AskRemote): Command {
  return verb('baseline', 'make clear and reset return to the present topics, schemas, users and ACLs').action(
    (options: ParsedRemoteOptions) => {
      ask(options, async (remote) => {
        await remote.send('POST', '/baseline');
        return done({ baseline: true }, 'baseline set');
      });
    },
  );
}

function waitForIdleCommand(ask: AskRemote): Command {
  return verb('wait-for-idle', 'wait until consumers have taken all messages, and nobody writes')
    .addOption(quietOption())
    .addOption(keptTopicOption())
    .addOption(commitsOption())
    .action((options: IsolationOptions) => {
      ask({ timeout: WAIT_MS, ...options }, async (remote) => {
        await remote.send('POST', '/idle/wait', testOptionsIn(options));
        return done({ idle: true }, 'cluster is idle');
      });
    });
}

function durationOption(flag: string, description: string): Option {
  return new Option(`${flag} <duration>`, description).argParser(parseTimeout);
}
