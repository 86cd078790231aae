/** Makes traces of records that are made up, and reads those in files. */
import { gunzipSync } from 'node:zlib';
import { createHider } from '../../src/cli/run/secrets.ts';
import type { Trace } from '../../src/drill/trace/model.ts';
import { traceOfFailure } from '../../src/drill/trace/trace.ts';
import type { Hit, Recording } from '../../src/drill/recording.ts';
import { resultOfGap } from '../../src/drill/verdicts/verdict.ts';
import type { DrillResult } from '../../src/index.ts';
import { plan, QUIET } from './records.ts';

interface Given {
  readonly quiet?: readonly [Recording, Recording];
  readonly hit?: Partial<Hit>;
  readonly result?: Partial<DrillResult>;
  readonly secrets?: readonly string[];
}

const HIT: Hit = {
  at: 5,
  overAt: 8,
  killedAt: null,
  ended: [],
  faultId: 1,
  broker: 1,
  clientId: 'billing',
  listener: 'PLAINTEXT',
  subject: 'g',
  group: 'g',
  planted: [],
};

export function traceOf(run: Recording, { quiet = [QUIET, QUIET], hit, result, secrets = [] }: Given = {}): Trace {
  return traceOfFailure(
    { ...resultOfGap({ fault: 'evicted', reason: 'It was evicted.' }), outcome: 'failed', ...result },
    { end: 'failed', output: '', problem: null, recording: run, hit: { ...HIT, ...hit } },
    { quiet: quiet[1], namings: plan(quiet).namings },
    createHider(secrets),
  );
}

export function traceIn(html: string): Trace {
  const packed = /<script id="trace"[^>]*>([^<]*)</.exec(html)?.[1] ?? '';
  return JSON.parse(gunzipSync(Buffer.from(packed, 'base64')).toString()) as Trace;
}
