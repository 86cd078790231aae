/**
 * The listener that `run` and `drill` add for the user's service, so that its requests differ from those of the test.
 */
import { SERVICE_LISTENER } from '../../drill/service/service.ts';
import type { Security } from './broker-security.ts';
import type { ClusterRequest } from './up-command.ts';
import type { UpConfig } from './up-config.ts';

type Settings = UpConfig['settings'][number];

const PROTOCOL_MAP = 'listener.security.protocol.map';
const BETWEEN_BROKERS = 'inter.broker.listener.name';

/**
 * Whether the brokers' address is fixed. The service may then have it hard-coded, and would not find a separate
 * listener.
 */
export function hasFixedAddress({ kafka: { port = 0 } }: ClusterRequest, { namesPorts }: UpConfig): boolean {
  return port !== 0 || namesPorts;
}

/** The new listener gets the protocol and the settings of the usual one. `settings` name no listeners. */
export function withServiceListener(settings: Settings, { tls, sasl }: Security): Settings {
  const usual = `${sasl === undefined ? '' : 'SASL_'}${tls === undefined ? 'PLAINTEXT' : 'SSL'}`;
  const protocols = settings[PROTOCOL_MAP] ?? '';
  const protocol = new RegExp(`(?:^|,)\\s*${usual}\\s*:\\s*(\\w+)`, 'i').exec(protocols)?.[1] ?? usual;
  const prefix = new RegExp(`^listener.name.${usual.replace('_', '[._-]')}[._-]`, 'i');
  const copied = Object.entries(settings)
    .filter(([name]) => prefix.test(name))
    .map(([name, value]) => [name.replace(prefix, `listener.name.${SERVICE_LISTENER.toLowerCase()}.`), value] as const);
  return {
    ...settings,
    ...Object.fromEntries(copied),
    listeners: `${usual}://127.0.0.1:0,${SERVICE_LISTENER}://127.0.0.1:0`,
    [PROTOCOL_MAP]: `${usual}:${protocol},${SERVICE_LISTENER}:${protocol}`,
    // The listener between brokers is never the main one, whose addresses the test gets.
    ...(BETWEEN_BROKERS in settings && { [BETWEEN_BROKERS]: SERVICE_LISTENER }),
  };
}
