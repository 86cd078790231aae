/**
 * The rules between a topic's settings. As in Kafka's LogConfig, new and existing settings are checked together
 * (`validateTopicLogConfigValues`). Kafka does not compare min.insync.replicas with the replication factor, so this
 * file does not either. Tiered storage counts as enabled in the cluster.
 */
import type { TopicConfig } from '../model.ts';
import { settingText } from './topic-config.ts';

/** The local retention value that means "the same as the topic's retention". */
const AS_THE_TOPIC = -2;
const UNLIMITED = -1;

/**
 * Returns the conflict between settings. Undefined: there is none. `before`: the previous settings, if the topic
 * exists.
 */
export function conflictIn(config: Readonly<TopicConfig>, before?: Readonly<TopicConfig>): string | undefined {
  const least = amountOf(config, 'min.compaction.lag.ms');
  const most = amountOf(config, 'max.compaction.lag.ms');
  if (least > most) {
    // Programs match the first part of this message, which is Kafka's wording.
    const conflict = `conflict topic config setting min.compaction.lag.ms (${least}) > max.compaction.lag.ms (${most})`;
    return `${conflict}: the first must not be above the second.`;
  }
  if (isSet(config, 'remote.storage.enable')) {
    return (
      compactedConflict(config) ??
      retentionConflict(config, 'retention.bytes') ??
      retentionConflict(config, 'retention.ms') ??
      lagConflict(config, 'retention.bytes', 'remote.copy.lag.bytes') ??
      lagConflict(config, 'retention.ms', 'remote.copy.lag.ms') ??
      copyConflict(config, 'retention.bytes') ??
      copyConflict(config, 'retention.ms')
    );
  }
  const wasRemote = before !== undefined && isSet(before, 'remote.storage.enable');
  if (!wasRemote || isSet(config, 'remote.log.delete.on.disable')) return undefined;
  return (
    'remote.storage.enable must stay true unless remote.log.delete.on.disable is true. ' +
    'To keep the remote data but stop copying, set remote.log.copy.disable instead.'
  );
}

function compactedConflict(config: Readonly<TopicConfig>): string | undefined {
  const policy = settingText(config, 'cleanup.policy');
  if (!policy.includes('compact')) return undefined;
  return `remote.storage.enable needs cleanup.policy "delete", but got "${policy}".`;
}

/** Checks that the local retention does not exceed the total retention, of which it is a part. */
function retentionConflict(config: Readonly<TopicConfig>, name: Retention): string | undefined {
  const whole = amountOf(config, name);
  const local = amountOf(config, `local.${name}`);
  if (whole <= UNLIMITED || local === AS_THE_TOPIC) return undefined;
  if (local !== UNLIMITED && local <= whole) return undefined;
  return `local.${name} (${local}) must not be above ${name} (${whole}).`;
}

/** Checks the remote copy lag against the local retention: data that was not copied yet must still be on the broker. */
function lagConflict(config: Readonly<TopicConfig>, name: Retention, lagName: string): string | undefined {
  const local = amountOf(config, `local.${name}`);
  const lag = amountOf(config, lagName);
  const kept = local === AS_THE_TOPIC ? amountOf(config, name) : local;
  if (lag <= 0 || kept < 0 || lag <= kept) return undefined;
  return `${lagName} (${lag}) must not be above the effective local.${name} (${kept}).`;
}

/** Checks the retention when remote copying is disabled, since new data then exists only on the broker. */
function copyConflict(config: Readonly<TopicConfig>, name: Retention): string | undefined {
  if (!isSet(config, 'remote.log.copy.disable')) return undefined;
  const whole = amountOf(config, name);
  const local = amountOf(config, `local.${name}`);
  if (local === AS_THE_TOPIC || local === whole) return undefined;
  return `local.${name} (${local}) must equal ${name} (${whole}) while remote.log.copy.disable is true.`;
}

type Retention = 'retention.bytes' | 'retention.ms';

function isSet(config: Readonly<TopicConfig>, name: string): boolean {
  return settingText(config, name) === 'true';
}

/** Limited to what a double can hold exactly, like the typed fields. */
function amountOf(config: Readonly<TopicConfig>, name: string): number {
  return Math.min(Number(settingText(config, name)), Number.MAX_SAFE_INTEGER);
}
