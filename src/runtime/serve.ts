/**
 * The inside of an actor's thread: exposes its control plane through comlink and runs until the actor is stopped. An
 * actor closes whatever it opened, and keeps only caches of pure functions at module level.
 */
import type { MessagePort } from 'node:worker_threads';
import { expose } from 'comlink';
import { ClusterError, toErrorValue, toThrownError } from '../base/errors/errors.ts';
import { setImmediate } from '../base/time/real-time.ts';
import { endpointOf } from './control-endpoint.ts';
import { createActorLog, type ActorLog } from './logger.ts';
import type { ActorControl, ActorOutcome, ActorTask, ActorType, ActorWarning } from './task.ts';

export interface ActorContext<Type extends ActorType> {
  readonly instanceId: number;
  readonly config: Type['config'];
  readonly log: ActorLog;
  /** Whether the log level is `trace`. Check this before preparing a line about a single operation. */
  readonly isTracing: boolean;
  /** A port of the task, by name. It is closed when the actor ends. */
  port(name: Type['ports']): MessagePort;
  /** Emits a `ConclaveWarning` in the host, unless an actor of the same system has warned of this cause. */
  readonly warn: (cause: string, message: string) => void;
  /** Ends the actor with this error at once, without calling its `stop`. The caller must do nothing more. */
  fail(error: unknown): void;
}

interface Stoppable {
  /** Closes the ports, timers and files that the actor has opened. */
  stop(): void;
}

type Control<Type extends ActorType> = Type['control'] & Stoppable;

export async function serveActor<Type extends ActorType>(
  task: ActorTask<Type>,
  start: (context: ActorContext<Type>) => Control<Type> | Promise<Control<Type>>,
): Promise<ActorOutcome> {
  try {
    return await new Promise<ActorOutcome>((resolve, reject) => {
      const fail = (error: unknown): void => {
        if (error instanceof ClusterError)
          resolve({ ...toErrorValue(error), ...(error.cause !== undefined && { thrown: toThrownError(error.cause) }) });
        else reject(error instanceof Error ? error : new Error(String(error)));
      };
      const context: ActorContext<Type> = {
        instanceId: task.instanceId,
        config: task.config,
        log: createActorLog(task.logPort),
        isTracing: task.isTracing,
        port: (name) => task.ports[name],
        warn: (cause, message) =>
          task.controlPort.postMessage({ kind: 'warning', cause, message } satisfies ActorWarning),
        fail,
      };
      const serve = (control: Stoppable): void => {
        serveControl(task, control, () => resolve(null));
      };
      Promise.resolve(context).then(start).then(serve, fail);
    });
  } finally {
    // This also runs after a failed start, since the host takes a closed control port as the end of the actor.
    for (const port of Object.values<MessagePort>(task.ports)) port.close();
    task.logPort?.close();
    task.controlPort.close();
  }
}

function serveControl({ controlPort, ports }: ActorTask, control: Stoppable, stopped: () => void): void {
  const served: ActorControl = {
    control,
    stop: () => {
      // A stopped actor must receive no further call or message. The host rejects calls once the actor has ended.
      controlPort.removeAllListeners('message');
      control.stop();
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
