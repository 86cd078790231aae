/** AlterConfigs: replaces all settings of a resource. Those that are not listed return to their defaults. */
import { alterConfigs } from '../../protocol/schemas/administration.ts';
import { changedSettingsOf } from '../../../metadata/settings/kafka-settings.ts';
import { settingsKey } from '../../../metadata/model.ts';
import type { Broker } from '../broker.ts';
import { Operation } from '../security/access-rules.ts';
import { alterResources, authorizeResource, RESOURCE_KINDS } from './shared/config-resources.ts';
import { defineHandler } from './shared/handler.ts';
import { standardError } from './shared/kafka-messages.ts';

export const alterConfigsHandler = defineHandler({
  api: alterConfigs,
  authorize: (_, access) => ({ resources: (resource) => authorizeResource(access, Operation.AlterConfigs, resource) }),
  errorResponse: ({ resources }, errorCode) => ({
    responses: resources.map(({ resourceType, resourceName }) => ({
      ...standardError(errorCode),
      resourceType,
      resourceName,
    })),
  }),
  handle(exchange) {
    const { broker, request } = exchange;
    const wanted = request.resources.map(({ resourceType, resourceName, configs }) => {
      const known = Object.keys(changedSettings(broker, resourceType, resourceName));
      const dropped = known.filter((key) => !configs.some(({ name }) => name === key));
      return {
        resourceType,
        resourceName,
        changes: [
          ...dropped.map((key) => ({ key, op: 'delete' as const })),
          ...configs.map(({ name: key, value }) => ({ key, op: 'set' as const, ...(value === null ? {} : { value }) })),
        ],
      };
    });
    alterResources(exchange, request.validateOnly, wanted);
  },
});

function changedSettings(
  { image, settings }: Broker,
  resourceType: number,
  name: string,
): Readonly<Record<string, string>> {
  const kind = RESOURCE_KINDS[resourceType];
  if (kind === 'broker' && name === '') return settings.ofCluster;
  if (kind !== undefined) return image.settings.get(settingsKey({ kind, name }))?.values ?? {};
  const info = image.findTopic(name)?.info;
  return info === undefined ? {} : changedSettingsOf(info.config);
}
