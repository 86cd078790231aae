/** What the settings of a broker say about the consumer protocol (KIP-848) and that of Kafka Streams. */
import { ASSIGNOR_NAMES } from '../../../metadata/groups/assignors.ts';
import { elementsOf } from '../../../metadata/settings/setting-values.ts';
import type { EffectiveSettings } from './effective-settings.ts';

const OWN_CLASS = /^org\.apache\.kafka\.coordinator\.group\.assignor\.(Uniform|Range)Assignor$/;

export function hasConsumerProtocol(settings: EffectiveSettings): boolean {
  return /consumer/i.test(settings.text('group.coordinator.rebalance.protocols'));
}

export function hasStreamsProtocol(settings: EffectiveSettings): boolean {
  return /streams/i.test(settings.text('group.coordinator.rebalance.protocols'));
}

/** Parses `group.consumer.assignors`, in which Kafka's built-in assignors may be given by class name. */
export function assignorsIn(text = ''): string[] {
  return elementsOf(text).map((name) => OWN_CLASS.exec(name)?.[1]?.toLowerCase() ?? name);
}

/** The assignor for a member that names none. Null if it is the groups' default anyway. */
export function preferredAssignor(settings: EffectiveSettings): string | null {
  const [first = null] = assignorsIn(settings.text('group.consumer.assignors'));
  return first === ASSIGNOR_NAMES[0] ? null : first;
}
