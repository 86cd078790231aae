/** The positions of nodes and links, in the units of the ring's own view box. */

export const RING = { width: 400, height: 340, radius: 122, nodeRadius: 27 };

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** Sorted by id, clockwise from the top. */
export function placeNodes(ids: readonly number[]): Map<number, Point> {
  const { width, height, radius } = RING;
  const sorted = [...ids].sort((a, b) => a - b);
  return new Map(
    sorted.map((id, index) => {
      const angle = (2 * Math.PI * index) / sorted.length - Math.PI / 2;
      return [id, { x: width / 2 + radius * Math.cos(angle), y: height / 2 + radius * Math.sin(angle) + lift(sorted) }];
    }),
  );
}

/** Moves a triangle of three nodes down, since its middle is above the centre of its circle. */
function lift(ids: readonly number[]): number {
  return ids.length === 3 ? RING.radius / 6 : 0;
}

/** The centre of the text for a node's role, on the outer side of the node. */
export function rolePlace({ x, y }: Point): Point {
  return { x, y: y < RING.height / 2 ? y - RING.nodeRadius - 14 : y + RING.nodeRadius + 15 };
}

export interface Line {
  readonly start: Point;
  readonly end: Point;
}

/** One direction of a link. It runs beside the line between the two nodes, from edge to edge. */
export function directionLine(from: Point, to: Point): Line {
  const dx = to.x - from.x;
  const dy = to.y - from.y;
  const length = Math.hypot(dx, dy) || 1;
  const ux = dx / length;
  const uy = dy / length;
  const ox = -uy * SIDE;
  const oy = ux * SIDE;
  const inset = RING.nodeRadius + 5;
  return {
    start: { x: from.x + ux * inset + ox, y: from.y + uy * inset + oy },
    end: { x: to.x - ux * inset + ox, y: to.y - uy * inset + oy },
  };
}

const SIDE = 3.5;

export function pointOn({ start, end }: Line, share: number): Point {
  return { x: start.x + (end.x - start.x) * share, y: start.y + (end.y - start.y) * share };
}

/** Uses the even-odd rule. */
export function isInside(point: Point, outline: readonly Point[]): boolean {
  let inside = false;
  outline.forEach((corner, index) => {
    const before = outline.at(index - 1) ?? corner;
    const crosses = corner.y > point.y !== before.y > point.y;
    const crossing = ((before.x - corner.x) * (point.y - corner.y)) / (before.y - corner.y) + corner.x;
    if (crosses && point.x < crossing) inside = !inside;
  });
  return inside;
}
