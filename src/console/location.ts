/** Keeps the route in the browser's address, so that reloading, back and forward work. */
import { useEffect, useState } from 'preact/hooks';
import { hashOf, readRoute, type Query, type Route } from './state/route.ts';

export function useRoute(): Route {
  const [, setHash] = useState(location.hash);
  useEffect(() => {
    const refresh = (): void => setHash(location.hash);
    addEventListener('hashchange', refresh);
    refresh();
    return () => removeEventListener('hashchange', refresh);
  }, []);
  return readRoute(location.hash);
}

export function useQuery(): Query {
  return useRoute().query ?? {};
}

export function go(route: Route): void {
  location.hash = hashOf(route);
}

/** Call it before a request. The returned function opens a view, unless the user has moved on meanwhile. */
export function prepareToGo(): (route: Route) => void {
  const placeOf = (): string => location.hash.split('?')[0] ?? '';
  const place = placeOf();
  return (route) => {
    if (placeOf() === place) go(route);
  };
}

/** Opens a view, unless the address names one. It adds no history entry, so going back leaves the page. */
export function openByDefault(route: Route): void {
  if (location.hash === '') location.replace(hashOf(route));
}

/** The current route with other query parameters. An empty string removes a parameter. */
export function withQuery(query: Query): Route {
  const route = readRoute(location.hash);
  return { ...route, query: { ...route.query, ...query } };
}

/** Changes query parameters without a new history entry, so that going back does not undo a search letter by letter. */
export function changeQuery(query: Query): void {
  location.replace(hashOf(withQuery(query)));
}
