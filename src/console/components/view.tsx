/** The frame of a view: its heading, a few facts, its buttons, and the links to its tabs. */
import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { visibleName } from '../state/message-text.ts';
import { hashOf, type Route } from '../state/route.ts';
import { Name } from './name.tsx';

type Fact = readonly [name: string, value: ComponentChildren];

interface ViewHeadProps {
  readonly title: string;
  /** The list that the shown item belongs to. */
  readonly parent?: readonly [name: string, route: Route];
  /** False stands for a fact that is left out. */
  readonly facts?: readonly (Fact | false)[];
  /** The buttons. */
  readonly children?: ComponentChildren;
}

export function ViewHead({ title, parent, facts = [], children }: ViewHeadProps): JSX.Element {
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    document.title = `${visibleName(title)} · Conclave`;
    // Move the focus to the new view: the link that led here is gone, so keyboard users would start again at the top of
    // the page.
    if (document.activeElement === document.body) heading.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [title]);
  return (
    <div class="view-head">
      <div class="view-title">
        {parent !== undefined && (
          <a class="parent" href={hashOf(parent[1])} aria-label={`All ${parent[0].toLowerCase()}`}>
            {parent[0]}
          </a>
        )}
        <h1 ref={heading} tabIndex={-1}>
          <Name text={title} />
        </h1>
      </div>
      <div class="actions">{children}</div>
      <Facts facts={facts} />
    </div>
  );
}

export function Facts({ facts }: { readonly facts: readonly (Fact | false)[] }): JSX.Element {
  return (
    <dl class="facts">
      {facts
        .filter((fact) => fact !== false)
        .map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}

interface TabsProps {
  readonly label: string;
  readonly tabs: readonly (readonly [name: string, route: Route])[];
  readonly current: string;
}

export function Tabs({ label, tabs, current }: TabsProps): JSX.Element {
  return (
    <nav class="tabs" aria-label={label}>
      {tabs.map(([name, route]) => (
        <a key={name} href={hashOf(route)} aria-current={name === current ? 'page' : undefined}>
          {name}
        </a>
      ))}
    </nav>
  );
}
