/** The generated files of the launchers. They are committed, since Go and pip install from the sources. */
import { listHandles } from './calls.js';
import { goCalls } from './go.js';
import { javaCalls } from './java.js';
import { nodeCalls, nodeWaits } from './node.js';
import { pythonCalls } from './python.js';

export const GO_FILE = 'src/launchers/go/api.go';
export const NODE_FILE = 'src/launchers/node/client/api.ts';

/** By path. */
export function generatedFiles(): Record<string, string> {
  const handles = listHandles();
  return {
    'src/launchers/python/conclave/api.py': pythonCalls(handles),
    'src/launchers/jvm/src/main/java/conclave/Api.java': javaCalls(handles),
    [NODE_FILE]: nodeCalls(handles),
    'src/launchers/node/client/default-waits.ts': nodeWaits(handles),
    [GO_FILE]: goCalls(handles),
  };
}
