/** A form in a modal dialog. It closes once its request has succeeded, and shows the refusal otherwise. */
import type { ComponentChildren, JSX } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { useAction, type Explanation } from './action.ts';
import { ActionNotes } from './action-notes.tsx';

interface DialogProps extends Explanation {
  readonly title: string;
  /** The text of the button that submits. */
  readonly verb: string;
  /** Whether the action cannot be undone, in which case the focus starts on Cancel, and no field submits. */
  readonly isRisky?: boolean;
  readonly isDisabled?: boolean;
  readonly onSubmit: () => Promise<void>;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

export function Dialog({
  title,
  verb,
  isRisky = false,
  isDisabled,
  onSubmit,
  onClose,
  children,
  ...explanation
}: DialogProps): JSX.Element {
  const id = useId();
  const action = useAction();
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  // The browser returns the focus to the button only if the dialog is closed, not if it is just removed.
  const close = (): void => dialog.current?.close();
  const submit = async (): Promise<void> => {
    if (await action.run(title.replace(/\?$/, ''), onSubmit, explanation)) close();
  };
  return (
    <dialog ref={dialog} role={isRisky ? 'alertdialog' : undefined} aria-labelledby={id} onClose={onClose}>
      <form
        class="stack"
        onSubmit={(event) => {
          event.preventDefault();
          void submit();
        }}
      >
        <h2 id={id}>{title}</h2>
        {children}
        <ActionNotes attempts={action.attempts} />
        {action.attempts.some(({ state }) => state === 'slow') && (
          <p class="note">Closing this dialog does not cancel the request.</p>
        )}
        <div class="actions">
          <button type="button" autofocus={isRisky} onClick={close}>
            {action.attempts.some(({ state }) => typeof state === 'string' || state.isOutcomeUnknown)
              ? 'Close'
              : 'Cancel'}
          </button>
          <button
            type="submit"
            class={isRisky ? 'primary risky' : 'primary'}
            disabled={isDisabled}
            aria-busy={action.isBusy()}
          >
            {verb}
          </button>
        </div>
      </form>
    </dialog>
  );
}

interface DialogButtonProps {
  readonly text: string;
  /** A label for screen readers, if the button's text does not name its object. */
  readonly label?: string;
  readonly look?: 'primary' | 'danger';
  /** Called only while the dialog is open, so its fields are new each time. */
  readonly dialog: (onClose: () => void) => JSX.Element;
}

export function DialogButton({ text, label, look, dialog }: DialogButtonProps): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button type="button" class={look} aria-label={label} aria-haspopup="dialog" onClick={() => setOpen(true)}>
        {text}
      </button>
      {isOpen && dialog(() => setOpen(false))}
    </>
  );
}
