/** Keeps Enter from submitting a form in places where users press it to search or to choose. */

const CHOICES = 'select, input:is([type="checkbox"], [type="radio"], [list])';
/** A dialog that deletes or moves something is submitted only by its button. */
const RISKY_FIELDS = '[role="alertdialog"] input';

export function limitImplicitSubmit(): void {
  addEventListener('keydown', (event) => {
    const { key, target } = event;
    if (key === 'Enter' && target instanceof Element && target.matches(`form :is(${CHOICES}, ${RISKY_FIELDS})`))
      event.preventDefault();
  });
}
