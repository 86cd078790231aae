/** A button that sends one request of its panel, and looks busy meanwhile. */
import type { JSX } from 'preact';
import type { Action, Explanation } from './action.ts';

interface ActionButtonProps extends Explanation {
  readonly text: string;
  /** The label for screen readers. It is unique among the buttons of a panel. */
  readonly label: string;
  readonly isDanger?: boolean;
  readonly isDisabled?: boolean;
  readonly action: Action;
  readonly request: () => Promise<void>;
}

export function ActionButton({
  text,
  label,
  isDanger = false,
  isDisabled,
  action,
  request,
  ...explanation
}: ActionButtonProps): JSX.Element {
  return (
    <button
      type="button"
      class={isDanger ? 'danger' : ''}
      aria-label={label === text ? undefined : label}
      disabled={isDisabled}
      aria-busy={action.isBusy(label)}
      onClick={() => void action.run(label, request, explanation)}
    >
      {text}
    </button>
  );
}
