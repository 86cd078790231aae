/** Places the labels of the ring's links, so that they cover neither a node, its role, nor each other. */
import { pointOn, RING, rolePlace, type Line, type Point } from './ring.ts';

export interface WantedLabel {
  readonly text: string;
  /** From the centre of one node to that of the other. */
  readonly line: Line;
  /** A faulty link has the colour of its label, so that label is clear even if other links cross it. */
  readonly isFault: boolean;
}

interface PlacedNode extends Point {
  readonly role: string;
}

interface Box extends Point {
  readonly width: number;
}

/** The size of a label in the font of `ring.css`, with its outline. */
const CHARACTER_WIDTH = 7.5;
const HEIGHT = 18;
/** A label at this distance from other links clearly belongs to its own. */
const CLEARANCE = 6;
/** The two directions of a link at this distance touch a label's text. */
const TOUCHING = 9;
/** From this many nodes on, so many links meet in the centre that a label there could belong to any of them. */
const CROWDED_NODES = 8;
/** The positions to try along a link, from its middle outwards. */
const SHARES = [0.5, 0.45, 0.55, 0.4, 0.6, 0.35, 0.65, 0.3, 0.7, 0.25, 0.75, 0.2, 0.8];
/** If there is no room on the link, the label moves beside it by one of these distances. */
const SHIFTS = [0, 9, -9, 18, -18, 27, -27, 36, -36];

/**
 * Earlier labels choose first. One that finds no room is left out, since the table of links has its text too. `lines`
 * has all links, so that a label can keep away from those of others.
 */
export function placeLabels<Label extends WantedLabel>(
  wanted: readonly Label[],
  nodes: readonly PlacedNode[],
  lines: readonly Line[],
): (Label & Box)[] {
  const taken = nodes.map((node) => boxOf(node.role, rolePlace(node)));
  const isFree = (box: Box): boolean =>
    !nodes.some((node) => coversNode(box, node)) && !taken.some((other) => overlap(box, other));
  return wanted.flatMap((label) => {
    const others = lines.filter(({ start, end }) => start !== label.line.start || end !== label.line.end);
    const clearance = (point: Point): number =>
      Math.min(CLEARANCE, ...others.map((line) => distanceTo(line, point) - distanceTo(label.line, point)));
    // A label that is nearer to another link would seem to belong to that one.
    const points = SHIFTS.flatMap((shift) =>
      SHARES.map((share) => pointBeside(label.line, share, shift))
        .filter((point) => clearance(point) > 0)
        .sort((one, other) => clearance(other) - clearance(one)),
    );
    const free = points.map((point) => boxOf(label.text, point)).filter(isFree);
    const uncrossed = free.find((box) => !others.some((line) => crosses(line, box)));
    const chosen = uncrossed ?? (label.isFault || nodes.length < CROWDED_NODES ? free[0] : undefined);
    if (chosen === undefined) return [];
    taken.push(chosen);
    return [{ ...label, ...chosen }];
  });
}

function pointBeside(line: Line, share: number, distance: number): Point {
  const dx = line.end.x - line.start.x;
  const dy = line.end.y - line.start.y;
  const { x, y } = pointOn(line, share);
  const factor = distance / Math.hypot(dx, dy);
  return { x: x - dy * factor, y: y + dx * factor };
}

function distanceTo({ start, end }: Line, { x, y }: Point): number {
  const dx = end.x - start.x;
  const dy = end.y - start.y;
  const share = Math.min(1, Math.max(0, ((x - start.x) * dx + (y - start.y) * dy) / (dx * dx + dy * dy)));
  return Math.hypot(start.x + share * dx - x, start.y + share * dy - y);
}

function boxOf(text: string, { x, y }: Point): Box {
  return { x, y, width: text.length * CHARACTER_WIDTH + 6 };
}

/** Whether the line runs through the text in the box. */
function crosses(line: Line, { x, y, width }: Box): boolean {
  const reach = (width - HEIGHT) / 2;
  const isNear = (share: number): boolean => distanceTo(line, { x: x + share * reach, y }) < TOUCHING;
  return [-1, -0.5, 0, 0.5, 1].some(isNear);
}

function overlap(one: Box, other: Box): boolean {
  return Math.abs(one.x - other.x) < (one.width + other.width) / 2 && Math.abs(one.y - other.y) < HEIGHT;
}

function coversNode({ x, y, width }: Box, node: Point): boolean {
  const dx = Math.max(0, Math.abs(x - node.x) - width / 2);
  const dy = Math.max(0, Math.abs(y - node.y) - HEIGHT / 2);
  return Math.hypot(dx, dy) < RING.nodeRadius;
}
