/**
 * Resolve hooks for the other side's instance of a load. They pass the module's query on to the user's files that it
 * imports, so each is loaded again, and they resolve `conclave` to the checkout, if there is one. With `--against`,
 * they refuse a file of the changed tree that differs from the other tree's copy.
 */
import { registerHooks, type ResolveFnOutput, type ResolveHookContext } from 'node:module';
import { fileURLToPath } from 'node:url';
import { checkImport, isOfOwnTree, type Trees } from './own-copies.ts';

export const OTHER_SIDE_QUERY = '?conclave-other-side';

interface Redirection {
  /** The URLs of the checkout's entry points, by specifier. */
  readonly entryPoints: ReadonlyMap<string, string>;
  readonly trees: Trees | null;
}

let redirection: Redirection = { entryPoints: new Map(), trees: null };

export function redirectImports(given: Redirection): void {
  redirection = given;
  registerHooks({ resolve: (specifier, context, next) => redirect(specifier, context, next(specifier, context)) });
}

function redirect(specifier: string, context: ResolveHookContext, resolved: ResolveFnOutput): ResolveFnOutput {
  if (context.parentURL?.endsWith(OTHER_SIDE_QUERY) !== true) return resolved;
  const { entryPoints, trees } = redirection;
  const file = resolved.url.startsWith('file:') && !/^conclave(\/|$)/.test(specifier) && fileURLToPath(resolved.url);
  const isOfChangedTree = file !== false && trees !== null && isOfOwnTree(file, trees);
  if (isOfChangedTree) checkImport(file, trees);
  const isOwnFile = isOfChangedTree || (file !== false && /^([./#]|file:)/.test(specifier));
  return {
    ...resolved,
    url: isOwnFile
      ? resolved.url.replace(OTHER_SIDE_QUERY, '') + OTHER_SIDE_QUERY
      : (entryPoints.get(specifier) ?? resolved.url),
  };
}
