/** The links to the views, whether the cluster is well, and whether this page is up to date. */
import type { JSX } from 'preact';
import type { BrowsePage, HealthProblem } from '../../index.ts';
import type { DashboardState } from '../../service/live/dashboard-state.ts';
import { usePolled } from '../components/polling.ts';
import { Tabs } from '../components/view.tsx';
import { useRoute } from '../location.ts';
import { plural, whole } from '../state/numbers.ts';
import type { Connection, PageState } from '../state/page-state.ts';
import { reasonText } from '../state/reason-text.ts';
import { hashOf, type View } from '../state/route.ts';
import { shownViews, viewFor } from '../state/shown-views.ts';
import { printable } from '../../base/text/printable.ts';
import { isRunning, useBackgroundAttempts } from '../components/action.ts';
import { ActionNotes } from '../components/action-notes.tsx';
import { TO_FAULTS } from './cluster/faults.tsx';

const VIEWS: Readonly<Record<View, string>> = {
  overview: 'Overview',
  topics: 'Topics',
  groups: 'Groups',
  schemas: 'Schemas',
  clients: 'Clients',
  machine: 'State machine',
  cluster: 'Cluster',
};

export function Header({ state: { dashboard, connection } }: { readonly state: PageState }): JSX.Element {
  return (
    <header class="page-head">
      <a class="brand" href={hashOf({ view: 'overview' })}>
        <img src="./icon.svg" alt="" width="20" height="20" />
        Conclave
      </a>
      {connection.kind !== 'tokenNeeded' && dashboard !== null && <ViewTabs dashboard={dashboard} />}
      {dashboard !== null && connection.kind === 'live' && <FirstProblem dashboard={dashboard} />}
      <p class="connection" role="status">
        {dashboard?.readOnly === true && <span class="badge">read-only</span>}
        {dashboard !== null && connection.kind === 'live' && <Health {...dashboard} />}
        {dashboard !== null && connection.kind === 'live' && <FaultCount {...dashboard} />}
        <BackgroundCount />
        <span class={`light ${connection.kind}`}>{connectionText(connection)}</span>
      </p>
    </header>
  );
}

function ViewTabs({ dashboard }: { readonly dashboard: DashboardState }): JSX.Element {
  const current = viewFor(useRoute().view, dashboard);
  const mayLackGroups = dashboard.brokers.length === 0 && dashboard.stateMachine === null;
  const { value: groups } = usePolled<BrowsePage<unknown>>(mayLackGroups ? '/v1/browse/groups?limit=1' : null);
  const shown = shownViews(dashboard, (groups?.total ?? 0) > 0);
  const views = (Object.keys(VIEWS) as View[]).filter((view) => view === current || shown.includes(view));
  return <Tabs label="Views" tabs={views.map((view) => [VIEWS[view], { view }])} current={VIEWS[current]} />;
}

function toBanners(): { href: string; onClick: (event: Event) => void } {
  return {
    href: location.hash || '#',
    onClick(event) {
      event.preventDefault();
      document.querySelector('.banners')?.scrollIntoView();
    },
  };
}

/** Leads to the requests whose dialog or view is gone. */
function BackgroundCount(): JSX.Element | null {
  const attempts = useBackgroundAttempts();
  const running = attempts.filter(isRunning).length;
  if (attempts.length === 0) return null;
  return (
    <a class="badge warn" {...toBanners()}>
      {running > 0 ? `${plural(running, 'action')} waiting` : `${plural(attempts.length, 'action')} ended`} ↓
    </a>
  );
}

/** The banners are below the view, where they neither cover nor move a control. This line leads to them. */
function FirstProblem({ dashboard }: { readonly dashboard: DashboardState }): JSX.Element | null {
  const [first, ...others] = [...dashboard.groupedFaults.texts, ...problemsOf(dashboard).map(reasonText)];
  if (first === undefined) return null;
  return (
    <a class="first-problem" {...toBanners()}>
      {dashboard.divergenceSummary ?? first}
      {others.length > 0 && ', and more'} ↓
    </a>
  );
}

/**
 * The health indicator. Missing brokers count too: they matter more to a Kafka client than the nodes do. On a narrow
 * screen, only this leads to the banners.
 */
function Health({ healthy, metadata, groupedFaults }: DashboardState): JSX.Element | null {
  if (!healthy)
    return (
      <a class="bad" {...toBanners()}>
        ! not healthy
      </a>
    );
  if (metadata?.problems.length)
    return (
      <a class="warn" {...toBanners()}>
        ! degraded
      </a>
    );
  return groupedFaults.total === 0 ? <span class="good">✓ healthy</span> : null;
}

function FaultCount({ groupedFaults: { total } }: DashboardState): JSX.Element | null {
  return total === 0 ? null : (
    <a class="badge warn" {...TO_FAULTS}>
      {plural(total, 'fault')}
    </a>
  );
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

/** Problems that the list of faults already shows, with the nodes' names and how they ended. */
const NAMED_AS_FAULTS = ['stoppedNodes', 'pausedNodes'];

function problemsOf({ healthy, reasons, metadata }: DashboardState): HealthProblem[] {
  const ofNodes = healthy ? [] : reasons.filter(({ reason }) => !NAMED_AS_FAULTS.includes(reason));
  return [...ofNodes, ...(metadata?.problems ?? [])];
}

/** Stands above the view, which is out of date while it shows. */
export function LostConnection({ connection }: { readonly connection: Connection }): JSX.Element {
  return (
    <div role="alert">
      {connection.kind === 'lost' && (
        <p class="banner bad lost-connection">
          <strong>Not connected</strong> {connection.why}. This page shows old data, and will reconnect on its own.
        </p>
      )}
    </div>
  );
}

/** Shows one line for each problem, and nothing if there is none. */
export function Banner({ state: { dashboard, connection } }: { readonly state: PageState }): JSX.Element {
  const problems = dashboard === null ? [] : problemsOf(dashboard);
  return (
    <div class="banners">
      <ActionNotes attempts={useBackgroundAttempts()} />
      {connection.kind !== 'lost' && dashboard !== null && <FaultBanner {...dashboard.groupedFaults} />}
      {connection.kind !== 'lost' && problems.length > 0 && (
        <div class="banner titled">
          <strong>Problems</strong>
          <ul aria-label="Problems">
            {problems.map((problem) => (
              <li key={problem.reason} class="name">
                {printable(reasonText(problem))}
              </li>
            ))}
            {dashboard?.advice !== undefined && <li>{dashboard.advice}</li>}
          </ul>
        </div>
      )}
    </div>
  );
}

function FaultBanner({ total, texts }: DashboardState['groupedFaults']): JSX.Element | null {
  if (total === 0) return null;
  return (
    <div class="banner titled">
      <strong>{plural(total, 'fault')} in force</strong>
      <ul aria-label="Faults in force">
        {texts.map((text, index) => (
          <li key={index} class="sentence">
            {text}
          </li>
        ))}
        {total > texts.length && <li class="soft">and {whole(total - texts.length)} more</li>}
      </ul>
      <a {...TO_FAULTS}>All faults →</a>
    </div>
  );
}
