/** Distinguishes requests for the leader's controller from metadata queries. */
import type { ControllerRequestType } from './queries/queries.ts';

const TYPES: Readonly<Record<ControllerRequestType, true>> = {
  broker_heartbeat: true,
  group_heartbeat: true,
  consumer_heartbeat: true,
  streams_heartbeat: true,
};

/** `request` may be anything. */
export function isControllerRequest(request: unknown): request is { readonly type: ControllerRequestType } {
  if (typeof request !== 'object' || request === null) return false;
  const { type } = request as Record<string, unknown>;
  return typeof type === 'string' && Object.hasOwn(TYPES, type);
}
