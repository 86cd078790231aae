/** Reads everything that the options of `up`, `run` and `drill` name, before anything starts. */
import type { EtcdPlace } from '../../index.ts';
import { readLocation } from '../etcd-options.ts';
import { readSecurity, type Security } from './broker-security.ts';
import type { ClusterDefaults, ClusterRequest, UpEtcdRequest } from './up-command.ts';
import { readUpConfig, type UpConfig } from './up-config.ts';
import { fillingOf, type UpFilling } from './up-filling.ts';

type Warn = (line: string) => void;

/** Rejects with a usage `CommandError`. */
export async function readClusterInput(
  request: ClusterRequest,
  environment: NodeJS.ProcessEnv,
  defaults: ClusterDefaults,
  warn: Warn,
): Promise<{ config: UpConfig; requested: UpFilling; security: Security }> {
  // Clusters on free ports run side by side, so they cannot share the folder that a file names.
  const config = await readUpConfig(request.kafka, environment, defaults.hasFreePorts, warn);
  const requested = await fillingOf(request, defaults, config, { runsBrokers: true, warn });
  warnOfReplicas(request, config, requested, warn);
  return { config, requested, security: request.security === null ? {} : await readSecurity(request.security, warn) };
}

/** Warns about the replication factor, since users who bring Kafka's own file or variables expect Kafka's default. */
function warnOfReplicas({ kafka }: ClusterRequest, { settings }: UpConfig, { brokers }: UpFilling, warn: Warn): void {
  const name = 'default.replication.factor';
  const isOfKafka = kafka.config !== undefined || kafka.configFromEnv === true;
  if (!isOfKafka || brokers.length < 2 || settings.some((each) => name in each)) return;
  warn(`new topics get ${Math.min(3, brokers.length)} replicas, but one in Apache Kafka: set ${name} to choose`);
}

/** Rejects with a usage `CommandError`. */
export async function readEtcdInput(
  request: UpEtcdRequest,
  defaults: ClusterDefaults,
  warn: Warn,
): Promise<{ requested: UpFilling; location: EtcdPlace }> {
  const config = await readUpConfig(request.kafka, {}, false, warn);
  return {
    requested: await fillingOf(request, defaults, config, { runsBrokers: false, warn }),
    location: await readLocation(request.etcd),
  };
}
