#!/usr/bin/env node
/** Starts the `conclave` command from its bundle, which loads several times faster than its hundreds of modules. */
import { loadLibrary } from '../runtime/load-library.js';
import type { main } from './command.js';

process.exitCode = await (loadLibrary('command') as { main: typeof main }).main();
