/** Turns the environment and the ports of a `KafkaContainer` into the options of a launcher. */
import { settingsIn } from '../../../cli/input/image-environment.ts';
import type { LaunchOptions } from '../../../cli/launch/launch-command.ts';
import { isBrokerSetting } from '../../../index.ts';

const PROTOCOL_MAP = 'listener.security.protocol.map';
/** Settings for the container's networking. Testcontainers itself replaces most of them. */
const WIRING =
  /^((advertised\.)?(listeners|host\.name|port)$|listener\.security\.|listener\.name\.(broker|controller)\.|.*inter\.broker\.|controller\.|zookeeper\.|process\.roles$|(broker|node)\.id$|log\.dirs?$)/;
/** Settings that adapt Kafka to a single broker. A cluster of `conclave run` or `drill` need not have them. */
const FITTING = /^(offsets\.topic\.|transaction\.state\.log\.|group\.initial\.|log\.flush\.)/;

/** `port`: the host port that the test has fixed. */
export function optionsOfContainer(environment: Readonly<Record<string, string>>, port: number | null): LaunchOptions {
  const given = settingsIn(environment);
  const settings: Record<string, string> = {};
  const words: string[] = [];
  for (const [name, value] of given) {
    if (WIRING.test(name) || !isBrokerSetting(name)) continue;
    if (FITTING.test(name)) words.push(`--prefer=${name}=${value}`);
    else settings[name] = value;
  }
  // Clients use the listener with the name PLAINTEXT, whatever its protocol.
  const protocol = /(?:^|,)\s*PLAINTEXT\s*:\s*(\w+)/i.exec(given.get(PROTOCOL_MAP) ?? '')?.[1] ?? 'PLAINTEXT';
  if (protocol.toUpperCase() !== 'PLAINTEXT') {
    settings['listeners'] = `PLAINTEXT://127.0.0.1:${port ?? 0}`;
    settings[PROTOCOL_MAP] = `PLAINTEXT:${protocol}`;
  } else if (port !== null) {
    words.push(`--port=${port}`);
  }
  return { settings, arguments: words };
}
