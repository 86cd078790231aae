/** The layout of all panels: a heading, something beside it, a body, and the error of its last request. */
import type { ComponentChildren, JSX } from 'preact';
import { useId } from 'preact/hooks';
import type { ApiFailure } from '../api.ts';

interface PanelProps {
  readonly title: string;
  /** Beside the heading. */
  readonly aside?: ComponentChildren;
  readonly children: ComponentChildren;
}

export function Panel({ title, aside, children }: PanelProps): JSX.Element {
  const id = useId();
  return (
    <section class={`panel panel-${title.toLowerCase().replaceAll(' ', '-')}`} aria-labelledby={id}>
      <div class="panel-head">
        <h2 id={id}>{title}</h2>
        {aside}
      </div>
      {children}
    </section>
  );
}

interface FailureNoteProps {
  /** Null if there was no error. */
  readonly failure: ApiFailure | null;
  /** Absent: the note goes away by itself, once a repeated request succeeds. */
  readonly onDismiss?: () => void;
}

export function FailureNote({ failure, onDismiss }: FailureNoteProps): JSX.Element {
  return (
    <div role="alert">
      {failure !== null && (
        <p class="failure">
          <span>
            <strong>{failure.code}</strong> {failure.message}
          </span>
          {onDismiss !== undefined && (
            <button type="button" class="quiet" onClick={onDismiss} aria-label="Dismiss the error">
              ✕
            </button>
          )}
        </p>
      )}
    </div>
  );
}
