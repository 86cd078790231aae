/** The warnings about the settings that were given and have no effect. */
import { findBaseSetting } from '../../../kafka/broker/settings/catalog.ts';
import { findDifference } from '../../../kafka/broker/settings/ignored-settings.ts';
import type { SettingReader } from './setting-reader.ts';

/** Call this once all settings that take effect have been read. */
export function warningsOfUnread(configs: readonly SettingReader[]): string[] {
  const unneeded: string[] = [];
  const byDifference = new Map<string, string[]>();
  for (const name of [...new Set(configs.flatMap(({ left }) => left))].sort()) {
    const here = configs.map(({ texts }) => differenceOf(name, texts.get(name))).find(Boolean);
    if (here === undefined) unneeded.push(name);
    else byDifference.getOrInsert(here, []).push(name);
  }
  const options = [...new Set(configs.flatMap(({ ignoredJaasOptions }) => [...ignoredJaasOptions]))];
  return [
    ...(options.length === 0 ? [] : [`JAAS options that have no effect here: ${options.join(', ')}`]),
    ...(unneeded.length === 0 ? [] : [`settings that are not needed here: ${unneeded.join(', ')}`]),
    ...Array.from(byDifference, ([here, names]) => `unlike Kafka, Conclave ignores ${names.join(', ')}: ${here}`),
  ];
}

/** How ignoring this setting differs from Kafka. Undefined if no client could tell. */
function differenceOf(name: string, text: string | undefined): string | undefined {
  const setting = findBaseSetting(name);
  const difference = findDifference(setting?.name ?? name);
  const value = text?.toLowerCase();
  if (value === undefined || value === setting?.default?.toLowerCase()) return undefined;
  return difference?.harmless?.test(value) === true ? undefined : difference?.here;
}
