/** The options that `clear()` and `waitForIdle()` share, and whose defaults `setTestOptions()` replaces. */
import { invalid } from '../../errors/errors.js';
import { integer, MAX_DELAY_MS } from '../../store/start-options.js';
import type { TestOptions } from '../cluster.js';

export const DEFAULT_TEST_OPTIONS: Required<TestOptions> = { quietMs: 100, keptTopics: [] };
export const TEST_OPTION_NAMES = Object.keys(DEFAULT_TEST_OPTIONS);

const MAX_KEPT_TOPICS = 1_000;
const TOPIC_PATTERN = /^[\w.*-]{1,249}$/;

export function readTestOptions(
  given: Readonly<Record<string, unknown>>,
  defaults: Required<TestOptions>,
): Required<TestOptions> {
  const quietMs = integer(given['quietMs'], 'quietMs', defaults.quietMs, [0, MAX_DELAY_MS]);
  const { keptTopics = defaults.keptTopics } = given;
  const isList = Array.isArray(keptTopics) && keptTopics.length <= MAX_KEPT_TOPICS;
  if (!isList || !Array.from(keptTopics).every((each) => typeof each === 'string' && TOPIC_PATTERN.test(each))) {
    const example = "such as ['prices', 'metrics-*']";
    throw invalid(
      `keptTopics must be an array of at most ${MAX_KEPT_TOPICS} topic names, in which * matches any characters, ${example}.`,
    );
  }
  return { quietMs, keptTopics: [...(keptTopics as string[])] };
}
