/** Runs the alarms' timers with the given options, and prints the latest run until it is killed. */
import { connectStateMachine, startCluster, type ConnectOptions } from '../../../src/index.ts';
import alarms, { alarmsModule } from '../machines/alarms-machine.ts';

const given = JSON.parse(process.argv[2] ?? '') as ConnectOptions | { dataDir: string };
const common = { stateMachine: alarmsModule('?version=1'), proposalTimeoutMs: 60_000 };
const handle = await ('engine' in given
  ? connectStateMachine({ ...given, ...common })
  : startCluster({ ...given, ...common }));
for await (const rung of handle.watch(alarms).rung()) console.log(JSON.stringify(rung.at(-1) ?? null));
