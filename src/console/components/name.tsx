/** A name that somebody else has chosen. It ends after a few lines, and cannot reorder the text around it. */
import type { JSX } from 'preact';
import { visibleName } from '../state/message-text.ts';
import { hashOf, type Route } from '../state/route.ts';

/** The limit on displayed characters. More would not fit on any screen. */
const MAX_LENGTH = 1_000;

/** `to`: makes it a link. */
export function Name({ text, to }: { readonly text: string; readonly to?: Route }): JSX.Element {
  const shown = visibleName(text.slice(0, MAX_LENGTH));
  const name = (
    <bdi class="name" title={shown}>
      {shown.split(/(?<=[._/])/).flatMap((part, index) => (index === 0 ? [part] : [<wbr key={index} />, part]))}
    </bdi>
  );
  return to === undefined ? name : <a href={hashOf(to)}>{name}</a>;
}
