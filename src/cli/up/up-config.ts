/**
 * Gathers Kafka's settings for the brokers of `up`. `--set` overrides the environment, which overrides the files. The
 * library checks their values.
 */
import { isBrokerSetting } from '../../index.ts';
import type { BrokerConfigOptions, NamedTopic } from './broker-config-options.ts';
import { usageError } from '../errors.ts';
import { completeLikeImages, settingsIn, topicsIn, withFileVariables } from '../input/image-environment.ts';
import { readProperties, type Properties } from '../input/properties-file.ts';
import { readBytes } from '../input/text-file.ts';

export interface UpConfig {
  /** For `brokers.config`: one for each file, and at least one. */
  readonly settings: readonly Readonly<Record<string, string>>[];
  /**
   * The ids of the brokers that the settings describe. Empty if the settings only modify the command's default brokers.
   */
  readonly ids: readonly number[];
  /** The files from which the value of this setting comes. */
  readonly filesOf: (setting: string) => string[];
  readonly namesPorts: boolean;
  /** The first folder of `log.dirs`. */
  readonly folder: string | null;
  readonly topics: readonly NamedTopic[];
}

const ADDRESSES = ['listeners', 'advertised.listeners', 'host.name', 'port', 'advertised.host.name', 'advertised.port'];
const IDS = ['node.id', 'broker.id'];
const FOLDERS = ['log.dirs', 'log.dir'];
const MAX_NAMED = 20;

/** `leavesNothing`: the cluster must not store anything by itself. Rejects with a usage `CommandError`. */
export async function readUpConfig(
  options: BrokerConfigOptions,
  environment: NodeJS.ProcessEnv,
  leavesNothing: boolean,
  warn: (line: string) => void,
): Promise<UpConfig> {
  const { config: paths, configFromEnv = false, topic = [] } = options;
  const files = await Promise.all((paths ?? []).map((path) => readSettingsFile(path, warn)));
  const all = await gather(options, files, environment, warn);
  const folders = leavesNothing ? remove(all, (name) => FOLDERS.includes(name)) : [];
  if (folders.length > 0) {
    warn(`${folders.join(', ')} is not needed here, since this cluster ends with its command; --data keeps it`);
  }
  const has = (name: string): boolean => all.some((settings) => settings.has(name));
  const describes = paths !== undefined || configFromEnv || [...ADDRESSES, ...IDS].some(has);
  const [folder = null] = FOLDERS.flatMap((name) => all[0]?.get(name)?.split(',', 1)[0]?.trim() ?? []);
  warnOfOtherBrokers(all, warn);
  return {
    settings: all.map((settings) => Object.fromEntries(settings)),
    ids: describes ? idsOf(all, options) : [],
    filesOf: (name) =>
      (paths ?? []).filter((_, at) => files[at]?.has(name) === true && files[at].get(name) === all[at]?.get(name)),
    namesPorts: ADDRESSES.some(has),
    folder,
    topics: [...(configFromEnv ? topicsIn(environment) : []), ...topic],
  };
}

async function gather(
  { set = [], configFromEnv, ofImage = [] }: BrokerConfigOptions,
  files: readonly Properties[],
  given: NodeJS.ProcessEnv,
  warn: (line: string) => void,
): Promise<Map<string, string>[]> {
  const environment = configFromEnv === true ? await withFileVariables(given) : {};
  const variables = settingsIn(environment);
  const typed = new Set(set.map(([name]) => name));
  const all = (files.length === 0 ? [[]] : files).map((file) => new Map([...ofImage, ...file, ...variables, ...set]));
  for (const settings of all) {
    for (const [name, value] of settings) if (value === '' && isBrokerSetting(name)) settings.delete(name);
    if (configFromEnv === true) await completeLikeImages(settings, { environment, typed, warn });
    await keepStores(settings);
  }
  // Like Kafka, a file or an environment may have settings for other programs. A wrong name that was typed is refused.
  const unknown = remove(all, (name) => !isBrokerSetting(name) && !typed.has(name));
  if (unknown.length > 0) warn(`settings that Kafka does not know either are ignored: ${namesText(unknown)}`);
  return all;
}

/**
 * Reads keystores ahead into the file cache that the library uses. The library reports an unreadable one if a listener
 * needs it.
 */
async function keepStores(settings: Properties): Promise<void> {
  const paths = [...settings].flatMap(([name, path]) => (/ssl.(key|trust)store.location$/.test(name) ? path : []));
  await Promise.allSettled(paths.map(readBytes));
}

async function readSettingsFile(path: string, warn: (line: string) => void): Promise<Properties> {
  const settings = await readProperties(path);
  if (settings.size === 0) warn(`${path} has no settings, so it changes nothing`);
  if (settings.size === 0 || settings.keys().some(isBrokerSetting)) return settings;
  throw usageError(`${path} contains no Kafka broker setting. --config takes a file like server.properties.`);
}

/** Returns the names that were removed. */
function remove(all: readonly Map<string, string>[], isRemoved: (name: string) => boolean): string[] {
  const names = [...new Set(all.flatMap((settings) => [...settings.keys()]))].filter(isRemoved).sort();
  for (const settings of all) for (const name of names) settings.delete(name);
  return names;
}

/**
 * Lists setting names. What does not look like a name is hidden: it may be part of a key or password from a broken
 * line.
 */
function namesText(names: readonly string[]): string {
  const shown = names.filter((name) => /^[a-z][a-z\d._-]{0,79}$/.test(name)).slice(0, MAX_NAMED);
  return [...shown, ...(shown.length < names.length ? [`${names.length - shown.length} not shown`] : [])].join(', ');
}

/** The ids that the library gives these brokers. It refuses those that are not numbers. */
function idsOf(all: readonly Properties[], { firstBrokerId = 1 }: BrokerConfigOptions): number[] {
  const idShift = 1 - firstBrokerId;
  const ids = all.map(
    (settings, index) =>
      IDS.map((name) => Number(settings.get(name)) + idShift).find((id) => id >= idShift) ?? index + 1,
  );
  return ids.includes(0) ? ids.map((id) => id + 1) : ids;
}

/**
 * Warns if the settings mention other brokers: three containers with one broker each would form three separate
 * clusters.
 */
function warnOfOtherBrokers(all: readonly Properties[], warn: (line: string) => void): void {
  const voters = all[0]?.get('controller.quorum.voters')?.split(',').length ?? 0;
  if (voters <= all.length) return;
  warn(
    `controller.quorum.voters has ${voters} nodes, but Conclave joins no other process: start it once, with --brokers or a --config for each broker`,
  );
}
