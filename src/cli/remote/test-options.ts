/** The flags that `clear`, `wait-for-idle` and `launch` share. */
import { Option } from 'commander';
import type { TestOptions } from '../../index.ts';
import { parseDuration } from '../options.ts';
import { repeatable } from './verbs.ts';

export interface ParsedTestOptions {
  quietFor?: number;
  keptTopic?: string[];
  waitForCommits?: string[];
}

export function quietOption(): Option {
  return new Option(
    '--quiet-for <duration>',
    'for how long nothing must be written (default: 100ms, or 0 with --wait-for-commits)',
  ).argParser((text) => (/^0(ms)?$/.test(text) ? 0 : parseDuration(text)));
}

export function keptTopicOption(): Option {
  return new Option('--kept-topic <name>', 'leave this topic alone; * stands for any text; repeatable').argParser(
    repeatable(String),
  );
}

export function commitsOption(): Option {
  const description = "wait until this group has committed all messages; '*' for all connected groups; repeatable";
  return new Option('--wait-for-commits <group>', description).argParser(repeatable(String));
}

export function testOptionsIn({ quietFor, keptTopic, waitForCommits }: ParsedTestOptions): TestOptions {
  return {
    ...(quietFor !== undefined && { quietMs: quietFor }),
    ...(keptTopic && { keptTopics: keptTopic }),
    ...(waitForCommits && { waitForCommits }),
  };
}

export function testFlagsOf({ quietMs, keptTopics = [], waitForCommits = [] }: TestOptions): string[] {
  return [
    ...(quietMs === undefined ? [] : [`--quiet-for=${quietMs}ms`]),
    ...keptTopics.map((topic) => `--kept-topic=${topic}`),
    ...waitForCommits.map((group) => `--wait-for-commits=${group}`),
  ];
}
