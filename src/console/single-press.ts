/**
 * Makes a double click, or a held or doubled Enter key, one press. The second would repeat a request that has already
 * ended, or hit the control that has replaced the first, such as Restart after Kill.
 */

/** Controls that users press quickly on purpose, and that change nothing in the cluster. */
const REPEATABLE = '.pages, .tree-toggle, textarea';

/** The usual limit of a double click. */
const DOUBLE_PRESS_MS = 500;

export function ignoreRepeatedPresses(): void {
  let lastEnter: { readonly target: EventTarget | null; readonly at: number } | null = null;
  const ignore = (event: Event, controls: string): void => {
    if (!(event.target instanceof Element) || event.target.closest(REPEATABLE) || !event.target.closest(controls))
      return;
    event.preventDefault();
    event.stopPropagation();
  };
  addEventListener('click', (event) => event.detail > 1 && ignore(event, 'button'), true);
  const onKey = (event: KeyboardEvent): void => {
    if (event.key !== 'Enter') return;
    const isDouble = lastEnter?.target === event.target && Date.now() - lastEnter.at < DOUBLE_PRESS_MS;
    if (event.repeat || isDouble) ignore(event, 'button, input');
    else lastEnter = { target: event.target, at: Date.now() };
  };
  addEventListener('keydown', onKey, true);
  addEventListener('input', () => (lastEnter = null), true);
}
