/** Marks a response whose list is incomplete. Released responses are bare arrays, so headers carry this. */
import type { Context } from './route-table.ts';

/** The longest link, since clients refuse a response whose headers exceed about 16 KiB. */
const MAX_LINK_LENGTH = 12_000;

/** `changes`: the query parameters that differ in the next request. Null removes a parameter. */
export function linkNext(context: Context, changes: Readonly<Record<string, string | null>>): void {
  const { pathname, searchParams } = new URL(context.req.url);
  for (const [name, value] of Object.entries(changes)) {
    if (value === null) searchParams.delete(name);
    else searchParams.set(name, value);
  }
  const link = `<${pathname}?${searchParams.toString()}>; rel="next"`;
  context.header('Conclave-More', 'true');
  if (link.length <= MAX_LINK_LENGTH) context.header('Link', link);
}
