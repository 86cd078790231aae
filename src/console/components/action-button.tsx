/** A button that sends one request of its panel, and looks busy meanwhile. */
import type { JSX } from 'preact';
import type { Action } from './action.js';

interface ActionButtonProps {
  readonly text: string;
  /** The label for screen readers. It is unique among the buttons of a panel. */
  readonly label: string;
  readonly isDanger?: boolean;
  readonly action: Action;
  readonly request: () => Promise<void>;
}

export function ActionButton({ text, label, isDanger = false, action, request }: ActionButtonProps): JSX.Element {
  return (
    <button
      type="button"
      class={isDanger ? 'danger' : ''}
      aria-label={label}
      aria-busy={action.busy === label}
      onClick={() => void action.run(label, request)}
    >
      {text}
    </button>
  );
}
