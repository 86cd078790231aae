/** The links to the views, whether the cluster is well, and whether this page is up to date. */
import type { JSX } from 'preact';
import type { Picture } from '../../service/picture.js';
import { Tabs } from '../components/view.js';
import { useRoute } from '../location.js';
import type { Connection, PageState } from '../state/page-state.js';
import { reasonText } from '../state/reason-text.js';
import { hashOf, type View } from '../state/route.js';

const VIEWS: Readonly<Record<View, string>> = {
  overview: 'Overview',
  topics: 'Topics',
  groups: 'Groups',
  schemas: 'Schemas',
  clients: 'Clients',
  cluster: 'Cluster',
};
const TABS = Object.entries(VIEWS).map(([view, name]) => [name, { view: view as View }] as const);

export function Header({ state: { picture, connection } }: { readonly state: PageState }): JSX.Element {
  const { view } = useRoute();
  return (
    <header class="page-head">
      <a class="brand" href={hashOf({ view: 'overview' })}>
        <img src="./icon.svg" alt="" width="20" height="20" />
        Conclave
      </a>
      {connection.kind !== 'tokenNeeded' && <Tabs label="Views" tabs={TABS} current={VIEWS[view]} />}
      <p class="connection" role="status">
        {picture?.readOnly === true && <span class="badge">read-only</span>}
        {picture !== null && connection.kind === 'live' && <Health {...picture} />}
        <span class={`light ${connection.kind}`}>{connectionText(connection)}</span>
      </p>
    </header>
  );
}

/** The nodes may be healthy while brokers are missing, which matters more to a Kafka client. */
function Health({ healthy, metadata }: Picture): JSX.Element {
  if (!healthy) return <span class="bad">! not healthy</span>;
  return metadata?.problems.length ? <span class="warn">! degraded</span> : <span class="good">✓ healthy</span>;
}

function connectionText(connection: Connection): string {
  switch (connection.kind) {
    case 'connecting':
      return 'connecting';
    case 'live':
      return 'live';
    case 'lost':
      return 'not connected';
    case 'tokenNeeded':
      return 'token needed';
  }
}

/** What is wrong, a line each. Nothing where nothing is. */
export function Banner({ state: { picture, connection } }: { readonly state: PageState }): JSX.Element {
  const reasons = picture === null || picture.healthy ? [] : picture.reasons;
  const problems = picture?.metadata?.problems ?? [];
  return (
    <div class="banners">
      <div role="alert">
        {connection.kind === 'lost' && (
          <p class="banner bad">
            <strong>Not connected</strong> {connection.why}. This page shows old data, and will reconnect on its own.
          </p>
        )}
      </div>
      {connection.kind !== 'lost' && reasons.length + problems.length > 0 && (
        <ul class="banner" aria-label="Problems">
          {[...reasons, ...problems].map((problem) => (
            <li key={problem.reason} class="name">
              {reasonText(problem)}
            </li>
          ))}
        </ul>
      )}
    </div>
  );
}
