/** Why a wait for an idle cluster goes on. */

/** A description, alone or with the id of the partition whose messages a consumer has yet to read. */
export type BusyReason = string | { readonly description: string; readonly unread: string };

export function descriptionOf(reason: BusyReason): string {
  return typeof reason === 'string' ? reason : reason.description;
}
