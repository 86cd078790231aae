/** The users that are created through the Admin API. The metadata stores their SCRAM keys, never a password. */
import { HASHES, type ScramKeys, type ScramMechanism } from '../../protocol/scram-proof.ts';
import { settingsKey } from '../../../metadata/model.ts';
import type { ViewImage } from '../../../metadata/watching/view-image.ts';

const STORED = /^iterations=(\d+),salt=([^,]*),stored_key=([^,]+),server_key=([^,]+)$/;

/** Returns null if the user has no credential for this mechanism. */
export function findScramKeys({ settings }: ViewImage, user: string, mechanism: ScramMechanism): ScramKeys | null {
  const stored = settings.get(settingsKey({ kind: 'user', name: user }))?.values[scramSettingOf(mechanism)] ?? '';
  const [, iterations, ...strings] = STORED.exec(stored) ?? [];
  const [salt, storedKey, serverKey] = strings.map((text) => Buffer.from(text, 'base64'));
  if (salt === undefined || storedKey === undefined || serverKey === undefined) return null;
  return { hash: HASHES[mechanism], iterations: Number(iterations), salt, storedKey, serverKey };
}

export function encodeScramKeys({ iterations, salt, storedKey, serverKey }: ScramKeys): string {
  const [saltText, storedText, serverText] = [salt, storedKey, serverKey].map((each) =>
    Buffer.from(each).toString('base64'),
  );
  return `iterations=${iterations},salt=${saltText},stored_key=${storedText},server_key=${serverText}`;
}

/** The name under which the metadata stores the keys. */
export function scramSettingOf(mechanism: ScramMechanism): string {
  return mechanism.toLowerCase();
}
