/** Reads the settings of one of Kafka's brokers, and remembers which of them have taken effect. */
import { findSetting, isForListener, rangeOf, SETTINGS, settingsWith } from '../../../kafka/broker/settings/catalog.ts';
import { isIgnoredSetting } from '../../../kafka/broker/settings/ignored-settings.ts';
import { invalid, type ClusterError } from '../../../base/errors/errors.ts';
import { unknownName } from '../../../base/input/known-names.ts';
import { asSentence } from '../../../base/text/words.ts';

/** A misspelt name is compared with these. The first of equally near ones is suggested. */
const SETTING_NAMES = [...settingsWith('limit'), ...settingsWith('topic'), ...SETTINGS].map(({ name }) => name);

/** Whether Kafka's brokers have such a setting. `brokers.config` refuses other names. */
export function isBrokerSetting(name: string): boolean {
  return findSetting(name) !== undefined || isIgnoredSetting(name);
}

/** `details.setting` has the name. `problem` follows the name in the message, and must not contain a secret. */
export function wrongSetting(name: string, problem: string): ClusterError {
  return invalid(asSentence(`Broker setting ${name} ${problem}`), { setting: name });
}

export class SettingReader {
  /** An empty value counts as absent. */
  readonly texts = new Map<string, string>();
  /** The names of the options in JAAS configurations that have no effect. */
  readonly ignoredJaasOptions = new Set<string>();
  readonly #taken = new Set<string>();

  constructor(given: unknown) {
    if (typeof given !== 'object' || given === null) throw invalid('brokers.config must be an object with settings.');
    for (const [name, value] of Object.entries(given) as [string, unknown][]) {
      if (value === undefined) continue;
      if (!isBrokerSetting(name)) throw invalid(unknownName(name, SETTING_NAMES, 'broker setting'), { setting: name });
      if (typeof value !== 'string' && typeof value !== 'number' && typeof value !== 'boolean') {
        throw wrongSetting(name, 'must be a string, a number or a boolean');
      }
      if (String(value).trim() !== '') this.texts.set(name, String(value).trim());
    }
  }

  /** The names of the settings that have had no effect so far. */
  get left(): string[] {
    return [...this.texts.keys()].filter((name) => !this.#taken.has(name));
  }

  /** Counts the setting as one that has an effect, so that no warning names it. */
  markRead(name: string): void {
    this.#taken.add(name);
  }

  text(name: string): string | undefined {
    this.markRead(name);
    return this.texts.get(name);
  }

  integer(name: string, [least, most] = rangeOf(name)): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    if (/^[+-]?\d+$/.test(text) && Number(text) >= least && Number(text) <= most) return Number(text);
    throw wrongSetting(name, `must be an integer from ${least} to ${most}`);
  }

  flag(name: string): boolean | undefined {
    const text = this.text(name)?.toLowerCase();
    if (text !== undefined && text !== 'true' && text !== 'false') throw wrongSetting(name, 'must be true or false');
    return text === undefined ? undefined : text === 'true';
  }

  /** The name under which a setting is given for this listener alone. */
  nameFor(listener: string, name: string): string | undefined {
    return this.texts.keys().find((each) => isForListener(each, listener, name));
  }
}

export function listIn(text = '', separator = ','): string[] {
  return text.split(separator).flatMap((element) => element.trim() || []);
}
