/** The options that `clear()` and `waitForIdle()` share, and whose defaults `setTestOptions()` replaces. */
import { invalid } from '../../../base/errors/errors.ts';
import { integer, MAX_DELAY_MS } from '../../../consensus/client/start-options.ts';
import type { TestOptions } from '../cluster.ts';
import { QUIET_MS } from '../../../kafka/broker/wait-durations.ts';

export const TEST_OPTION_NAMES = ['quietMs', 'keptTopics', 'waitForCommits'];

const MAX_NAMES = 1_000;
const TOPIC_PATTERN = /^[\w.*-]{1,249}$/;

/** `defaults` applies to the options that are not given. Throws `InvalidArgument`. */
export function readTestOptions(
  given: Readonly<Record<string, unknown>>,
  defaults: TestOptions,
): Required<TestOptions> {
  const { keptTopics = defaults.keptTopics ?? [], waitForCommits = defaults.waitForCommits ?? [] } = given;
  if (!isListOf(keptTopics, (name) => TOPIC_PATTERN.test(name))) {
    throw invalid(
      `keptTopics must be an array of at most ${MAX_NAMES} topic names, in which * matches any characters, such as ['prices', 'metrics-*'].`,
    );
  }
  if (!isListOf(waitForCommits, (name) => name !== '')) {
    throw invalid(
      `waitForCommits must be an array of at most ${MAX_NAMES} group ids, such as ['billing'], or ['*'] for all connected groups.`,
    );
  }
  const defaultMs = defaults.quietMs ?? (waitForCommits.length > 0 ? 0 : QUIET_MS);
  const quietMs = integer(given['quietMs'], 'quietMs', defaultMs, [0, MAX_DELAY_MS]);
  return { quietMs, keptTopics: [...keptTopics], waitForCommits: [...waitForCommits] };
}

/** Like `readTestOptions`, but an omitted `quietMs` stays omitted, since its default depends on each call. */
export function readTestDefaults(given: Readonly<Record<string, unknown>>): TestOptions {
  const { quietMs, ...lists } = readTestOptions(given, {});
  return given['quietMs'] === undefined ? lists : { quietMs, ...lists };
}

function isListOf(given: unknown, isValid: (name: string) => boolean): given is readonly string[] {
  if (!Array.isArray(given) || given.length > MAX_NAMES) return false;
  return Array.from(given).every((each) => typeof each === 'string' && isValid(each));
}
