/** The arguments and environment of `etcd` for a static cluster on loopback. */
import { join } from 'node:path';
import { must } from '../../src/base/errors/assert.ts';

/** Flags of `etcd` by name, without the leading dashes. */
export type EtcdFlags = Readonly<Record<string, string>>;

export interface StaticMember {
  readonly clientUrl: string;
  readonly settings: EtcdFlags;
}

/** Without this variable, etcd refuses to start on any processor but x64. */
export const etcdEnvironment = { ETCD_UNSUPPORTED_ARCH: process.arch };

/** Each member takes two of the ports. */
export function staticMembers(folder: string, ports: readonly number[]): StaticMember[] {
  const urls = ports.map((port) => `http://127.0.0.1:${port}`);
  const size = urls.length / 2;
  const peerUrls = urls.slice(size);
  const cluster = peerUrls.map((url, place) => `member-${place}=${url}`).join(',');
  return urls.slice(0, size).map((clientUrl, place) => {
    const peerUrl = must(peerUrls[place], 'each has two ports');
    const settings = {
      name: `member-${place}`,
      'data-dir': join(folder, `member-${place}`),
      'listen-client-urls': clientUrl,
      'advertise-client-urls': clientUrl,
      'listen-peer-urls': peerUrl,
      'initial-advertise-peer-urls': peerUrl,
      'initial-cluster': cluster,
      'initial-cluster-state': 'new',
      logger: 'zap',
      'log-level': 'error',
    };
    return { clientUrl, settings };
  });
}

export function etcdArguments(settings: EtcdFlags): string[] {
  return Object.entries(settings).map(([name, setting]) => `--${name}=${setting}`);
}
