/** The headers in the form that writes a message. Nothing in them is parsed or trimmed. */

export interface HeaderRow {
  readonly name: string;
  readonly value: string;
  /** Whether the header has no value, which differs from an empty one. */
  readonly isNull: boolean;
}

export const EMPTY_HEADER: HeaderRow = { name: '', value: '', isNull: false };

/** The fields of the request. A row in which nothing was entered is left out. */
export function headerFields(rows: readonly HeaderRow[]): {
  headers: Record<string, (string | null)[]>;
  headerNames: string[];
} {
  const filled = rows.filter(({ name, value, isNull }) => name !== '' || value !== '' || isNull);
  const valueOf = ({ value, isNull }: HeaderRow): string | null => (isNull ? null : value);
  const byName = Map.groupBy(filled, ({ name }) => name);
  return {
    headers: Object.fromEntries(Array.from(byName, ([name, same]) => [name, same.map(valueOf)])),
    headerNames: filled.map(({ name }) => name),
  };
}
