/** The handlers and schemas of `list.ts`, by the key of their API. */
import * as list from './list.js';
import type { Api } from '../../protocol/api.js';
import { apiVersionsHandler } from './api-versions.js';
import type { Handler } from './shared/handler.js';

const listed = Object.values(list);
const all = [...listed, apiVersionsHandler(listed)].sort((a, b) => a.api.key - b.api.key);

export const HANDLERS: ReadonlyMap<number, Handler> = new Map(all.map((handler) => [handler.api.key, handler]));
export const APIS: ReadonlyMap<number, Api> = new Map(all.map(({ api }) => [api.key, api]));
