/** Puts the many flags of one command under headings. */
import type { Command, Option } from 'commander';

/** `groups`: the names of flags by their heading. The flags that it does not name come last, under `others`. */
export function groupFlags(
  command: Command,
  groups: Readonly<Record<string, readonly string[]>>,
  others: string,
): void {
  const headings = [...Object.keys(groups), others];
  const headingOf = (option: Option): string =>
    headings.find((heading) => groups[heading]?.includes(option.name())) ?? others;
  for (const option of command.options) option.helpGroup(headingOf(option));
  // Commander prints the groups in the order of their first flags.
  (command.options as Option[]).sort(
    (one, other) => headings.indexOf(headingOf(one)) - headings.indexOf(headingOf(other)),
  );
}
