/** The generated files of the launchers. They are committed, since Go and pip install from the sources. */
import { listHandles } from './calls.ts';
import { goCalls } from './go.ts';
import { javaCalls } from './java.ts';
import { nodeCalls, nodeWaits } from './node.ts';
import { pythonCalls } from './python.ts';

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
