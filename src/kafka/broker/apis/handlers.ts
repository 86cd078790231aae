/** The handlers and schemas of `list.ts`, by the key of their API. */
import * as list from './list.ts';
import type { Api } from '../../protocol/api.ts';
import { apiVersionsHandler } from './api-versions.ts';
import type { Handler } from './shared/handler.ts';

const listed = Object.values(list);
const all = [...listed, apiVersionsHandler(listed)].sort((a, b) => a.api.key - b.api.key);

export const HANDLERS: ReadonlyMap<number, Handler> = new Map(all.map((handler) => [handler.api.key, handler]));
export const APIS: ReadonlyMap<number, Api> = new Map(all.map(({ api }) => [api.key, api]));
