/** Stores the static broker settings on which the metadata depends, replacing those of the previous start. */
import type { ResourceSettings } from '../../../metadata/model.ts';
import { STATIC_SETTINGS } from '../../../metadata/settings/resource-settings.ts';
import { createHostStore } from '../../../metadata/store/routed-store.ts';
import { MAX_DELAY_MS } from '../../../consensus/client/start-options.ts';
import type { MetadataRouter } from '../../../metadata/store/metadata-router.ts';
import type { ResolvedKafkaOptions } from '../options/kafka-options.ts';

/** No timeout, since the cluster's start has its own deadline. */
const WAIT = { timeoutMs: MAX_DELAY_MS };

/**
 * Writes only if the settings differ from the stored ones. Call it before a broker registers, since registration can
 * cause elections.
 */
export async function storeStaticSettings(
  options: ResolvedKafkaOptions,
  router: MetadataRouter,
  isNew: boolean,
): Promise<void> {
  const wanted = options.brokers.forMetadata;
  if (isNew && Object.keys(wanted).length === 0) return;
  const store = createHostStore(router);
  try {
    // An empty change returns the stored settings.
    const operation = { type: 'alter_settings', data: { ...STATIC_SETTINGS, changes: [] } } as const;
    const { values } = (await store.query({ type: 'validate', operation }, WAIT)).value as ResourceSettings;
    const changes = Object.keys({ ...values, ...wanted })
      .filter((setting) => values[setting] !== wanted[setting])
      .map((setting) => ({ setting, value: wanted[setting] ?? null }));
    if (changes.length > 0) await store.propose({ ...operation, data: { ...STATIC_SETTINGS, changes } }, WAIT);
  } finally {
    await store.close();
  }
}
