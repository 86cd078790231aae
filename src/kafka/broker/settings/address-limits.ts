/** Reads `max.connections.per.ip.overrides`, a list of HOST:COUNT. */
import { elementsOf } from '../../../metadata/settings/setting-values.ts';

const OVERRIDE = /^\[?(\S+?)\]?\s*:\s*([+-]?\d{1,10})$/;

export function overridesIn(text: string): (readonly [host: string, most: number])[] {
  return elementsOf(text).flatMap((element) => {
    const [, host, count] = OVERRIDE.exec(element) ?? [];
    return host === undefined ? [] : [[host, Number(count)] as const];
  });
}

/**
 * Returns a problem description that is meant to follow the setting's name, or null if the overrides are valid with
 * this `max.connections.per.ip`.
 */
export function problemOfAddressLimits(usual: number | undefined, overrides = ''): string | null {
  const { length } = overridesIn(overrides);
  if (length < elementsOf(overrides).filter((each) => each !== '').length) return 'must be a list of HOST:COUNT';
  return usual === 0 && length === 0 ? 'must name a host, since max.connections.per.ip is 0' : null;
}
