/** Which events of a cluster the lists for people leave out. */

/** Links connect and disconnect with every kill, restart and cut, and those have events of their own. */
export function isHandshake({ kind, change }: { readonly kind: string; readonly [detail: string]: unknown }): boolean {
  return kind === 'link' && (change === 'connected' || change === 'disconnected');
}
