/**
 * Runs verbs for a running cluster without a process or a port: their arguments are parsed, and their calls get canned
 * answers.
 */
import * as assert from 'uvu/assert';
import { resultText } from '../../../src/cli/remote/verb-result.ts';
import { parseCommandLine } from '../../../src/cli/command-line.ts';
import { CommandError } from '../../../src/cli/errors.ts';
import type { Remote } from '../../../src/cli/remote/remote.ts';
import { coloursFor } from '../../../src/cli/output/screen.ts';
import type { RemoteRequest } from '../../../src/cli/remote/verbs.ts';
import { cannedAnswers } from './canned-cluster.ts';

const plain = coloursFor({ write: () => true }, { NO_COLOR: '1' });

export function parseVerb(words: string): RemoteRequest {
  const request = parseCommandLine(words.split(' '), { stdout: () => undefined, columns: 100 });
  if (request?.command === 'remote') return request;
  throw new Error(`${words} asks no cluster`);
}

interface Done {
  /** "POST /nodes/2/kill" and its body, if any. */
  sent: unknown[];
  shown: string;
  exitCode: number;
}

export async function runVerb(
  words: string,
  answers: Readonly<Record<string, unknown>> = cannedAnswers,
): Promise<Done> {
  const { options, work } = parseVerb(words);
  const sent: unknown[] = [];
  const answer = (call: string, body?: unknown): Promise<unknown> => {
    sent.push(call, ...(body === undefined ? [] : [body]));
    assert.ok(call in answers, call);
    return Promise.resolve(answers[call]);
  };
  const remote: Remote = {
    url: options.url,
    get: (path) => answer(`GET ${path}`),
    send: (method, path, body) => answer(`${method} ${path}`, body),
    postSlow: (path) => answer(`POST ${path}`),
    getSlow: (path) => answer(`GET ${path}`),
    download: () => unasked('a file'),
    stream: () => unasked('a stream'),
    pause: () => unasked('a pause'),
  };
  const given = await work(
    remote,
    () => unasked('printing'),
    () => unasked('the terminal'),
  );
  if (given === null) throw new Error(`${words} shows nothing`);
  const { headers, output } = options;
  const shown = resultText(given, output, { colours: plain, wide: output === 'wide', headers });
  return { sent, shown, exitCode: given.exitCode ?? 0 };
}

export function complaintOf(words: string): string {
  try {
    parseVerb(words);
  } catch (error) {
    assert.instance(error, CommandError);
    assert.is((error as CommandError).exitCode, 2);
    return (error as CommandError).message;
  }
  return 'accepted';
}

function unasked(what: string): never {
  throw new Error(`only watch needs ${what}`);
}
