/** A list of any length whose rows have one height. Only those in view exist, and it scrolls to the current one. */
import type { HTMLAttributes, JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';

interface RowsProps<Row> extends HTMLAttributes<HTMLDivElement> {
  readonly rows: readonly Row[];
  readonly rowHeight: number;
  /** The most rows that are in view. */
  readonly most: number;
  /** An index, or -1. */
  readonly current: number;
  readonly show: (row: Row, index: number) => JSX.Element;
}

export function Rows<Row>({ rows, rowHeight, most, current, show, ...attributes }: RowsProps<Row>): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const [top, setTop] = useState(0);
  useLayoutEffect(() => {
    const element = box.current as HTMLDivElement;
    const y = current * rowHeight;
    const room = element.clientHeight - rowHeight;
    const beyond = y - Math.max(element.scrollTop, Math.min(y, element.scrollTop + room));
    if (current >= 0)
      element.scrollTop =
        Math.abs(beyond) > rowHeight ? y - rowHeight * Math.floor(room / rowHeight / 2) : element.scrollTop + beyond;
    setTop(element.scrollTop);
  }, [current, rows, rowHeight]);
  const first = Math.max(0, Math.min(Math.floor(top / rowHeight) - 2, rows.length - most));
  return (
    <div
      {...attributes}
      ref={box}
      tabIndex={0}
      style={{ maxHeight: `${most * rowHeight}px`, '--row': `${rowHeight}px` }}
      onScroll={(event) => setTop(event.currentTarget.scrollTop)}
    >
      <div style={{ height: `${rows.length * rowHeight}px`, paddingTop: `${first * rowHeight}px` }}>
        {rows.slice(first, first + most + 5).map((row, index) => show(row, first + index))}
      </div>
    </div>
  );
}
