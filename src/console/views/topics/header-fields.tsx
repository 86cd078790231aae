/** The headers of a new message, each in a row of its own. */
import type { JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { Checkbox, TextField } from '../../components/fields.tsx';
import { EMPTY_HEADER, type HeaderRow } from '../../state/header-rows.ts';

interface HeaderFieldsProps {
  readonly rows: readonly HeaderRow[];
  readonly onRows: (change: (rows: readonly HeaderRow[]) => readonly HeaderRow[]) => void;
}

export function HeaderFields({ rows, onRows }: HeaderFieldsProps): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const shownCount = useRef(rows.length);
  // A new row takes the focus. After a removal, the button below the rows does.
  useLayoutEffect(() => {
    const target = rows.length > shownCount.current ? '.header-row:last-of-type input' : ':scope > button';
    if (rows.length !== shownCount.current) box.current?.querySelector<HTMLElement>(target)?.focus();
    shownCount.current = rows.length;
  }, [rows.length]);
  const rowOf = ({ name, value, isNull }: HeaderRow, at: number): JSX.Element => {
    const change = (fields: Partial<HeaderRow>): void =>
      onRows((before) => before.map((row, position) => (position === at ? { ...row, ...fields } : row)));
    return (
      <div key={at} class="header-row" role="group" aria-label={`Header ${at + 1}`}>
        <TextField name="Header name" value={name} onValue={(text) => change({ name: text })} />
        <TextField
          name="Header value"
          value={isNull ? '' : value}
          isDisabled={isNull}
          onValue={(text) => change({ value: text })}
        />
        <Checkbox name="no value" isChecked={isNull} onChange={(isChecked) => change({ isNull: isChecked })} />
        <button
          type="button"
          class="quiet"
          aria-label={`Remove header ${at + 1}`}
          onClick={() => onRows((before) => before.toSpliced(at, 1))}
        >
          ✕
        </button>
      </div>
    );
  };
  return (
    <div ref={box} class="stack header-rows">
      {rows.map(rowOf)}
      <button type="button" onClick={() => onRows((before) => [...before, EMPTY_HEADER])}>
        Add a header
      </button>
    </div>
  );
}
