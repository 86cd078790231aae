/** The router of a user's state machine. It has no controller or subscriptions, and its results arrive whole. */
import { AssertionError } from '../../base/errors/assert.ts';
import type { RouterExtension } from './router-extension.ts';
import { Router, type RouterOptions } from './router.ts';

function unexpected(): never {
  throw new AssertionError("a user's state machine sends only whole results");
}

const NO_EXTENSION: RouterExtension = {
  isControllerRequest: () => false,
  findUnknownOutcome: () => null,
  collectResult: unexpected,
  unpack: unexpected,
  received: unexpected,
  reroute: () => undefined,
  endDue: () => Number.POSITIVE_INFINITY,
  failAll: () => undefined,
  stop: () => undefined,
};

export function createMachineRouter(options: RouterOptions): Router {
  return new Router(options, () => NO_EXTENSION);
}
