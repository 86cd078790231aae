/**
 * The result of a verb and its two forms: JSON on one line, or text for people. Only this file knows both. It sends
 * nothing to a cluster.
 */

import { printable, printableJson } from '../../base/text/printable.ts';
import { listing, type Column, type Style } from '../output/tables.ts';

export type RemoteFormat = 'table' | 'wide' | 'json';

export interface VerbResult {
  json: unknown;
  text: (style: Style) => string;
  /** Default: 0. */
  exitCode?: number;
}

/** A result that one line describes. */
export function done(json: unknown, line: string): VerbResult {
  return { json, text: () => printable(line) };
}

export function rowsOf<Row>(rows: readonly Row[], columns: readonly Column<Row>[]): VerbResult {
  return { json: rows, text: (style) => listing(columns, rows, style) };
}

/** Joins sections with a blank line in between. */
export function sections(...texts: readonly string[]): string {
  return texts.filter((text) => text !== '').join('\n\n');
}

export function resultText({ json, text }: VerbResult, format: RemoteFormat, style: Style): string {
  return format === 'json' ? printableJson(json) : text(style);
}
