/** The beginning of bytes that are no text. It says that they are bytes, since a text may look the same. */
import type { JSX } from 'preact';
import { hexOf } from '../../state/message-text.js';

export function Hex({ base64, most }: { readonly base64: string; readonly most: number }): JSX.Element {
  return (
    <>
      <span class="note">hex</span> <code>{hexOf(base64, most)}</code>
    </>
  );
}
