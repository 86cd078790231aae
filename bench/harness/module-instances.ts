/** A resolve hook that passes a module's query on to the user's files that it imports, so each is loaded anew. */
import type { ResolveHook } from 'node:module';

export const CHECKOUT_QUERY = '?conclave-checkout';

export const resolve: ResolveHook = async (specifier, context, nextResolve) => {
  const resolved = await nextResolve(specifier, context);
  const isOwnFile = /^([./#]|file:)/.test(specifier) && resolved.url.startsWith('file:');
  const isInCheckout = context.parentURL?.endsWith(CHECKOUT_QUERY) === true;
  return isOwnFile && isInCheckout ? { ...resolved, url: resolved.url + CHECKOUT_QUERY } : resolved;
};
