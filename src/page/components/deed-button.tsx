/** A button that sends one request of its panel, and looks busy meanwhile. */
import type { JSX } from 'preact';
import type { Deed } from './deed.js';

interface DeedButtonProps {
  readonly text: string;
  /** For screen readers. It differs between the buttons of a panel. */
  readonly label: string;
  readonly isDanger?: boolean;
  readonly deed: Deed;
  readonly request: () => Promise<void>;
}

export function DeedButton({ text, label, isDanger = false, deed, request }: DeedButtonProps): JSX.Element {
  return (
    <button
      type="button"
      class={isDanger ? 'danger' : ''}
      aria-label={label}
      aria-busy={deed.busy === label}
      onClick={() => void deed.run(label, request)}
    >
      {text}
    </button>
  );
}
