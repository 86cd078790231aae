/**
 * How `conclave launch --from-stdin` talks with its launcher. A command line is visible to other users, and Windows and
 * the locale may change it. Stdout is shared with wrappers and agents. So the options come on stdin, and the addresses
 * go to a port on which the launcher listens.
 */

import { once } from 'node:events';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { isObject } from '../../base/input/objects.ts';
import { causeOf } from '../../base/errors/system-errors.ts';
import { CommandError, ExitCode, usageError } from '../errors.ts';
import type { Launched } from './cluster-pool.ts';
import { parseJson } from '../../base/input/json.ts';

/** The first line on stdin, as JSON in UTF-8. */
export interface LauncherInput {
  readonly options: object;
  /** The launcher's port on 127.0.0.1. */
  readonly port: number;
  /** The reply begins with this secret, since any program can connect to the port. */
  readonly secret: string;
}

const MAX_PORT = 65_535;

export async function readOrder(stdin: Readable, signal: AbortSignal): Promise<LauncherInput> {
  const lines = createInterface({ input: stdin, signal }).on('error', () => undefined);
  const line = await new Promise<string>((resolve) => lines.once('line', resolve).once('close', () => resolve('')));
  lines.close();
  // A stream emits its end only in flowing mode.
  stdin.resume();
  const order = parseJson(line);
  if (!isOrder(order))
    throw usageError('--from-stdin requires one line of JSON with the fields options, port and secret.');
  return order;
}

function isOrder(given: unknown): given is LauncherInput {
  if (!isObject(given)) return false;
  const { options, port, secret } = given;
  const isPort = typeof port === 'number' && Number.isInteger(port) && port > 0 && port <= MAX_PORT;
  return isObject(options) && isPort && typeof secret === 'string';
}

export async function answer({ port, secret }: LauncherInput, launched: Launched, signal: AbortSignal): Promise<void> {
  const socket = connect({ host: '127.0.0.1', port }).on('error', () => undefined);
  try {
    await once(socket.end(secret + JSON.stringify(launched)).unref(), 'finish', { signal });
  } catch (error) {
    socket.destroy();
    throw new CommandError(`Cannot reach the launcher at 127.0.0.1:${port}: ${causeOf(error)}.`, ExitCode.failure);
  }
}
