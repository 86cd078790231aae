/**
 * Replaces the aliases of a YAML document with their nodes, in one pass. The parser would search the whole document for
 * each alias, and refuses the 101st use of an anchor.
 */
import { isAlias, isCollection, isNode, isPair, isScalar, type Alias, type Document, type Node } from 'yaml';

/** A document may grow by this factor. That bounds the work for a few lines that expand to millions. */
const MAX_GROWTH = 100;

/** Returns the nodes to which aliases referred. `refuse` makes the error for a position in the file. */
export function expandAliases(document: Document, refuse: (message: string, offset: number) => Error): Set<unknown> {
  const [start = 0, end = 0] = document.contents?.range ?? [];
  const anchors = new Map<string, Node>();
  /** Of the anchored nodes that are complete. */
  const sizes = new Map<Node, number>();
  const aliased = new Set<unknown>();
  /** About the number of characters so far. */
  let size = 0;
  const resolve = ({ source, range }: Alias): unknown => {
    const target = anchors.get(source);
    const added = target && sizes.get(target);
    const offset = range?.[0] ?? start;
    if (target === undefined) throw refuse(`The alias *${source} has no anchor before it.`, offset);
    if (added === undefined) throw refuse(`The alias *${source} is inside its own anchor.`, offset);
    size += added;
    if (size > MAX_GROWTH * (end - start))
      throw refuse(`Aliases make this document more than ${MAX_GROWTH} times as long. Nest fewer of them.`, offset);
    aliased.add(target);
    // The same node, at the position of the alias.
    return Object.assign(Object.create(target), { anchor: undefined, range });
  };
  const expand = (node: unknown): unknown => {
    if (isAlias(node)) return resolve(node);
    if (isPair(node)) Object.assign(node, { key: expand(node.key), value: expand(node.value) });
    if (!isNode(node)) return node;
    const before = size;
    if (node.anchor !== undefined) anchors.set(node.anchor, node);
    size += 1 + (isScalar(node) ? (node.source?.length ?? 0) : 0);
    if (isCollection(node)) node.items = node.items.map(expand);
    if (node.anchor !== undefined) sizes.set(node, size - before);
    return node;
  };
  expand(document.contents);
  return aliased;
}
