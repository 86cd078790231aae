/**
 * Names, racks, messages and the errors that quote them are untrusted. So that no component can forget it, every string
 * that the page renders passes through `visible` here.
 */
import { options } from 'preact';
import { visible } from './state/message-text.ts';

export function makeAllTextVisible(): void {
  const next = options.vnode?.bind(options);
  options.vnode = (vnode) => {
    const props = vnode.props as unknown;
    if (typeof props === 'object' && props !== null && 'children' in props) props.children = shown(props.children);
    next?.(vnode);
  };
}

function shown(children: unknown): unknown {
  if (typeof children === 'string') return visible(children);
  return Array.isArray(children) ? children.map(shown) : children;
}
