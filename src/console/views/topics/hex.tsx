/** Shows binary data as hex. It is labelled as bytes, since a string may look the same. */
import type { JSX } from 'preact';
import { hexOf } from '../../state/message-text.ts';

interface HexProps {
  readonly base64: string;
  readonly most: number;
  /** Whether the end of the bytes may be missing. */
  readonly isCut?: boolean;
}

export function Hex({ base64, most, isCut }: HexProps): JSX.Element {
  return (
    <span class="bytes">
      <span class="note">hex</span> <code>{hexOf(base64, most, isCut)}</code>
    </span>
  );
}
