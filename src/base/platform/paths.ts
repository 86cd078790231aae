/** Splits storage paths. Storage joins names with slashes, but on Windows the base path has backslashes. */
import { onWindows } from './system.ts';

/** `folder` is empty for a bare name. */
export function splitPath(path: string): { readonly folder: string; readonly name: string } {
  const cut = Math.max(path.lastIndexOf('/'), onWindows ? path.lastIndexOf('\\') : -1);
  return { folder: path.slice(0, Math.max(cut, 0)), name: path.slice(cut + 1) };
}
