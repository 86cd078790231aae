/** What the part of the URL after `#` says: which view is shown, of what, and with which search terms. */

const VIEWS = ['overview', 'topics', 'groups', 'schemas', 'clients', 'machine', 'cluster'] as const;

export type View = (typeof VIEWS)[number];

export type Query = Readonly<Record<string, string>>;

export interface Route {
  readonly view: View;
  /** The topic, group or subject, or a tab of the cluster. Absent: the view lists them. */
  readonly name?: string;
  /** A part of the named thing's view, such as the settings of a topic. */
  readonly tab?: string;
  readonly query?: Query;
}

/** Accepts any string, since users edit URLs. An unknown view is the overview. */
export function readRoute(hash: string): Route {
  const mark = hash.includes('?') ? hash.indexOf('?') : hash.length;
  const [, first, name, tab] = hash.slice(0, mark).split('/').map(decode);
  const view = VIEWS.find((each) => each === first);
  const query = Object.fromEntries(new URLSearchParams(hash.slice(mark)));
  if (view === undefined || name === undefined || name === '') return { view: view ?? 'overview', query };
  return tab === undefined ? { view, name, query } : { view, name, tab, query };
}

function decode(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

export function hashOf({ view, name, tab, query = {} }: Route): string {
  const parts = [view === 'overview' ? '' : view, name, tab].filter((part) => part !== undefined);
  return `#/${parts.map(encode).join('/')}${searchOf(query)}`;
}

/** Encodes one segment of a path. Half a surrogate pair, which `encodeURIComponent` refuses, is replaced. */
export function encode(name: string): string {
  return encodeURIComponent(name.replace(/\p{Surrogate}/gu, '\uFFFD'));
}

/** Builds a query string, including the `?`. Empty parameters are left out. */
export function searchOf(query: Query): string {
  const text = new URLSearchParams(Object.entries(query).filter(([, value]) => value !== '')).toString();
  return text === '' ? '' : `?${text}`;
}

/** Reads a query parameter that counts from 1, such as a page number. */
export function readCount(text: string | undefined, defaultValue: number): number {
  return /^[1-9]\d{0,8}$/.test(text ?? '') ? Number(text) : defaultValue;
}
