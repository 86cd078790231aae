/** A button that asks for confirmation, since its action cannot easily be undone. */
import type { JSX } from 'preact';
import { Dialog, DialogButton } from './dialog.tsx';
import type { Explanation } from './action.ts';

interface ConfirmedButtonProps extends Explanation {
  readonly verb: string;
  /** What the action applies to, such as `topic orders`. */
  readonly object: string;
  /** What will be lost. */
  readonly risk: string;
  readonly onConfirm: () => Promise<void>;
}

export function ConfirmedButton({ verb, object, risk, onConfirm, ...explanation }: ConfirmedButtonProps): JSX.Element {
  return (
    <DialogButton
      text={verb}
      label={`${verb} ${object}`}
      look="danger"
      dialog={(onClose) => (
        <Dialog
          {...explanation}
          title={`${verb} ${object}?`}
          verb={verb}
          isRisky
          onSubmit={onConfirm}
          onClose={onClose}
        >
          <p>{risk}</p>
        </Dialog>
      )}
    />
  );
}
