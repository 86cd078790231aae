/** The view of Kafka clients: who is connected, which errors they got, and what was found about them. */
import type { JSX } from 'preact';
import type { ClientInfo } from '../../../index.ts';
import { useAbilities } from '../../abilities.ts';
import { Listing } from '../../components/listing.tsx';
import { Name } from '../../components/name.tsx';
import { usePageOf } from '../../components/paging.ts';
import { Panel } from '../../components/panel.tsx';
import { usePolled } from '../../components/polling.ts';
import { SearchField } from '../../components/search.tsx';
import { ViewHead } from '../../components/view.tsx';
import { useQuery } from '../../location.ts';
import { circumstancesOf, errorsOf, isFound, keyOfClient, type ListedError } from '../../state/client-text.ts';
import { moment, plural, whole } from '../../state/numbers.ts';
import { Findings } from './findings.tsx';

const NO_ID = '(no id)';
const SHOWN_NAMES = 3;

export function ClientsView(): JSX.Element {
  return (
    <>
      <ViewHead title="Clients" />
      {useAbilities().brokers > 0 ? (
        <Clients />
      ) : (
        <p class="panel none">No broker runs here, so there are no clients.</p>
      )}
    </>
  );
}

function Clients(): JSX.Element {
  const { find = '' } = useQuery();
  const { value, failure } = usePolled<ClientInfo[]>('/v1/clients');
  const clients = value?.filter(({ clientId }) => isFound(clientId, find));
  const connected = clients?.filter(({ leftAt }) => leftAt === null).length;
  return (
    <>
      <div class="panel">
        <div class="toolbar" role="search">
          <SearchField name="Find clients" />
          <span class="note">{connected !== undefined && `${whole(connected)} connected`}</span>
        </div>
        <Listing
          noun="clients"
          list={usePageOf(clients, failure, { term: 'page', size: 15 })}
          none={find === '' ? 'No Kafka client has connected yet.' : 'No client matches.'}
          keyOf={keyOfClient}
          columns={[
            { name: 'client', share: 30, cell: (client) => <Who client={client} /> },
            { name: 'uses', share: 45, cell: (client) => <Uses client={client} /> },
            { name: 'state', cell: stateOf },
            { name: 'last request', isWideOnly: true, cell: lastRequestOf },
          ]}
        />
      </div>
      {clients !== undefined && <Errors errors={errorsOf(clients)} isFiltered={find !== ''} />}
      <Findings />
    </>
  );
}

function Who({ client: { clientId, host, principal, software } }: { readonly client: ClientInfo }): JSX.Element {
  const user = principal === 'User:ANONYMOUS' ? null : principal;
  const details = [software && `${software.name} ${software.version}`, user, host].filter(Boolean);
  return (
    <>
      <Name text={clientId ?? NO_ID} />
      <div class="note">
        <Name text={details.join(', ')} />
      </div>
    </>
  );
}

function Uses({ client: { writes, reads, groups } }: { readonly client: ClientInfo }): JSX.Element {
  const uses = [
    ['writes', 'topics', writes],
    ['reads', 'topics', reads],
    ['in group', 'groups', groups],
  ] as const;
  const lines = uses.filter(([, , names]) => names.length > 0);
  if (lines.length === 0) return <span class="soft">–</span>;
  return (
    <>
      {lines.map(([verb, view, names]) => (
        <div key={verb} class="with-remark">
          <span class="soft">{verb}</span>{' '}
          {names.slice(0, SHOWN_NAMES).map((name) => (
            <Name key={name} text={name} to={{ view, name }} />
          ))}
          {names.length > SHOWN_NAMES && <span class="remark">and {whole(names.length - SHOWN_NAMES)} more</span>}
        </div>
      ))}
    </>
  );
}

function stateOf({ leftAt, connections }: ClientInfo): JSX.Element {
  const open = connections.reduce((sum, { count }) => sum + count, 0);
  return (
    <>
      <span class={leftAt === null ? 'badge good' : 'badge'}>{leftAt === null ? 'connected' : 'left'}</span>
      <div class="note">{leftAt === null ? plural(open, 'connection') : moment(leftAt, Date.now())}</div>
    </>
  );
}

function lastRequestOf({ lastRequest }: ClientInfo): JSX.Element | string {
  if (lastRequest === null) return '–';
  return (
    <>
      {lastRequest.api}
      <div class="note">{moment(lastRequest.at, Date.now())}</div>
    </>
  );
}

function Errors({
  errors,
  isFiltered,
}: {
  readonly errors: readonly ListedError[];
  readonly isFiltered: boolean;
}): JSX.Element {
  return (
    <Panel title="Recent errors" aside={<span class="note">also those that a client has retried silently</span>}>
      <Listing
        noun="errors"
        list={usePageOf(errors, null, { term: 'errors', size: 10 })}
        none={isFiltered ? 'No matching client has had an error.' : 'The brokers have refused nothing.'}
        keyOf={({ key }) => key}
        columns={[
          { name: 'time', isWideOnly: true, cell: ({ at }) => <span class="soft">{moment(at, Date.now())}</span> },
          { name: 'client', share: 25, cell: ({ clientId }) => <Name text={clientId ?? NO_ID} /> },
          { name: 'error', share: 75, cell: errorOf },
          { name: 'times', kind: 'number', cell: ({ count }) => whole(count) },
        ]}
      />
    </Panel>
  );
}

function errorOf(error: ListedError): JSX.Element {
  return (
    <>
      <span class="bad">{error.error ?? 'connection closed'}</span>
      {error.message !== null && <p class="sentence">{error.message}</p>}
      <div class="note">
        <Name text={circumstancesOf(error)} />
      </div>
    </>
  );
}
