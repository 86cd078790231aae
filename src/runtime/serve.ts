/**
 * The inside of an actor's thread: exposes its control plane through comlink and runs until the actor is stopped. An
 * actor closes whatever it opened, and keeps only caches of pure functions at module level.
 */
import type { MessagePort } from 'node:worker_threads';
import { expose } from 'comlink';
import { must } from '../errors/assert.js';
import { ClusterError, toErrorValue } from '../errors/errors.js';
import { setImmediate } from '../time/real-time.js';
import { endpointOf } from './control-endpoint.js';
import { createActorLog, type ActorLog } from './logger.js';
import type { ActorControl, ActorOutcome, ActorTask } from './task.js';

export interface ActorContext<Config> {
  readonly instanceId: number;
  readonly config: Config;
  readonly log: ActorLog;
  /** A port of the task, by name. It is closed when the actor ends. */
  port(name: string): MessagePort;
  /** Ends the actor with this error at once, without calling its `stop`. The caller must do nothing more. */
  fail(error: unknown): void;
}

/** The control methods of one actor. `stop` closes its own ports, timers and files. */
interface Control {
  stop(): void;
}

export async function serveActor<Config>(
  task: ActorTask,
  start: (context: ActorContext<Config>) => Control | Promise<Control>,
): Promise<ActorOutcome> {
  try {
    return await new Promise<ActorOutcome>((resolve, reject) => {
      const fail = (error: unknown): void => {
        if (error instanceof ClusterError) resolve(toErrorValue(error));
        else reject(error instanceof Error ? error : new Error(String(error)));
      };
      const context: ActorContext<Config> = {
        instanceId: task.instanceId,
        config: task.config as Config,
        log: createActorLog(task.logPort),
        port: (name) => must(task.ports[name], `port ${name}`),
        fail,
      };
      const serve = (control: Control): void => {
        serveControl(task, control, () => resolve(null));
      };
      Promise.resolve(context).then(start).then(serve, fail);
    });
  } finally {
    // This also runs after a failed start, since the host takes a closed control port as the end of the actor.
    for (const port of Object.values(task.ports)) port.close();
    task.logPort?.close();
    task.controlPort.close();
  }
}

function serveControl({ controlPort, ports }: ActorTask, control: Control, stopped: () => void): void {
  let isStopped = false;
  const served: ActorControl = {
    call: (method, parameters) => {
      // The actor's files are closed. The host rejects the call once the thread has ended.
      if (isStopped) return new Promise(() => undefined);
      const methods = control as unknown as Record<string, (...parameters: readonly unknown[]) => unknown>;
      return must(methods[method], method).apply(control, [...parameters]);
    },
    stop: () => {
      if (isStopped) return;
      isStopped = true;
      control.stop();
      // A stopped actor must receive no further message.
      for (const port of Object.values(ports)) port.close();
      // Lets the response to this call leave before its port closes.
      setImmediate(stopped);
    },
    pause,
  };
  expose(served, endpointOf(controlPort));
}

function pause(gate: Int32Array, port: MessagePort): void {
  port.postMessage('standing still');
  port.close();
  Atomics.wait(gate, 0, 0);
}
