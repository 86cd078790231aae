/** The shell of both actors that replay a stored log. The host ends the thread once it has the result. */
import { loadUserMachine } from '../src/consensus/state-machine/load-user-machine.ts';
import { wrapGlobals } from '../src/definitions/entry-globals.ts';
import type { ReplayActor, ReplayConfig, ReplayMessage } from '../src/offline/replay-thread.ts';
import type { OwnMachine, ReplayOptions } from '../src/offline/stored-state.ts';
import { serveActor } from '../src/runtime/serve.ts';
import type { ActorOutcome, ActorTask } from '../src/runtime/task.ts';
import { importUserModule } from '../src/runtime/user-module.ts';

const PROGRESS_INTERVAL_MS = 100;

interface Replay<Config> extends Required<Pick<ReplayOptions, 'warn' | 'onProgress'>> {
  readonly config: Config;
  /** Creates an empty state machine of the user. Null for the metadata. */
  readonly createOwn: (() => Promise<OwnMachine>) | null;
}

export function serveReplay<Config extends ReplayConfig, Result>(
  task: ActorTask<ReplayActor<Config>>,
  work: (replay: Replay<Config>) => Promise<Result>,
): Promise<ActorOutcome> {
  return serveActor(task, async (context) => {
    const { config } = context;
    const post = (message: ReplayMessage<Result>): void => context.port('host').postMessage(message);
    const warn = (cause: string, message: string): void => post({ kind: 'warning', cause, message });
    let nextProgressAt = 0;
    const onProgress = (index: number, lastIndex: number): void => {
      if (index < lastIndex && performance.now() < nextProgressAt) return;
      nextProgressAt = performance.now() + PROGRESS_INTERVAL_MS;
      post({ kind: 'progress', index, lastIndex });
    };
    const { stateMachine } = config;
    if (stateMachine !== null) wrapGlobals();
    const createOwn =
      stateMachine &&
      (async (): Promise<OwnMachine> => {
        const machine = await loadUserMachine(stateMachine.module, importUserModule(stateMachine.module));
        machine.definition?.warnWith(warn);
        return { name: stateMachine.name, machine };
      });
    post({ kind: 'result', result: await work({ config, createOwn, warn, onProgress }) });
    return { stop: () => undefined };
  });
}
