/**
 * Resolve hooks for the other side's instance of a load. They pass the module's query on to the user's files that it
 * imports, so each is loaded again, and they resolve `conclave` to the checkout, if there is one.
 */
import type { ResolveFnOutput, ResolveHook, ResolveHookContext } from 'node:module';

export const OTHER_SIDE_QUERY = '?conclave-other-side';

/** The URLs of the checkout's entry points, by specifier. */
let entryPoints: ReadonlyMap<string, string> = new Map();

export function initialize(given: ReadonlyMap<string, string>): void {
  entryPoints = given;
}

/** For `module.register`. */
export const resolve: ResolveHook = async (specifier, context, nextResolve) =>
  redirect(specifier, context, await nextResolve(specifier, context));

/** For `module.registerHooks`. */
export function resolveSync(
  specifier: string,
  context: ResolveHookContext,
  nextResolve: (specifier: string, context: ResolveHookContext) => ResolveFnOutput,
): ResolveFnOutput {
  return redirect(specifier, context, nextResolve(specifier, context));
}

function redirect(specifier: string, context: ResolveHookContext, resolved: ResolveFnOutput): ResolveFnOutput {
  if (context.parentURL?.endsWith(OTHER_SIDE_QUERY) !== true) return resolved;
  const isOwnFile = /^([./#]|file:)/.test(specifier) && resolved.url.startsWith('file:');
  return {
    ...resolved,
    url: isOwnFile ? resolved.url + OTHER_SIDE_QUERY : (entryPoints.get(specifier) ?? resolved.url),
  };
}
