/** A state machine whose module loads only once the file in `?gate=PATH` of its URL is gone. */
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

while (existsSync(new URL(import.meta.url).searchParams.get('gate') ?? '')) await sleep(10);

export { default } from './bank-machine.ts';
