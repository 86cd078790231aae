/** The one way from the source to the bundles in `dist`, which are therefore up to date. */
import './build-if-stale.ts';

export const builtFile = (path: string): URL => new URL(`../../../dist/${path}`, import.meta.url);
