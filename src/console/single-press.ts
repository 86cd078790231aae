/**
 * Makes a double click, or a held Enter key, one press. The second click would repeat a request that has already ended,
 * or hit the control that has replaced the first, such as Restart after Kill.
 */

/** Controls that users press quickly on purpose, and that change nothing in the cluster. */
const REPEATABLE = '.pages, .tree-toggle, textarea';

export function ignoreRepeatedPresses(): void {
  const ignore = (event: Event, controls: string): void => {
    if (!(event.target instanceof Element) || event.target.closest(REPEATABLE) || !event.target.closest(controls))
      return;
    event.preventDefault();
    event.stopPropagation();
  };
  addEventListener('click', (event) => event.detail > 1 && ignore(event, 'button'), true);
  addEventListener('keydown', (event) => event.repeat && event.key === 'Enter' && ignore(event, 'button, input'), true);
}
