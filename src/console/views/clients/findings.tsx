/** What clients did that Apache Kafka would refuse, or that harms in production. */
import type { JSX } from 'preact';
import type { Finding } from '../../../index.ts';
import { Listing } from '../../components/listing.tsx';
import { usePageOf } from '../../components/paging.ts';
import { Panel } from '../../components/panel.tsx';
import { usePolled } from '../../components/polling.ts';
import { useQuery } from '../../location.ts';
import { isFound } from '../../state/client-text.ts';
import { plural } from '../../state/numbers.ts';
import { hashOf } from '../../state/route.ts';
import { usePageState } from '../../store.ts';

/** `isBrief`: only a few, and nothing at all if there are none. */
export function Findings({ isBrief = false }: { readonly isBrief?: boolean }): JSX.Element | null {
  const { find = '' } = useQuery();
  const { value, failure } = usePolled<Finding[]>('/v1/findings');
  const found = value?.filter(({ clientId }) => isFound(clientId, find));
  const list = usePageOf(found, failure, { term: 'findings', size: isBrief ? 3 : 15 });
  const total = list.page?.total ?? 0;
  if (isBrief && total === 0) return null;
  const aside = isBrief ? (
    <a href={hashOf({ view: 'clients' })}>{plural(total, 'finding')} →</a>
  ) : (
    <span class="note">what Apache Kafka would refuse, and advice</span>
  );
  return (
    <Panel title="Findings" aside={aside}>
      <Listing
        noun="findings"
        list={list}
        none={<NoFindings isFiltered={find !== ''} />}
        keyOf={({ rule, message }) => `${rule} ${message}`}
        columns={[
          { name: 'rule', isWideOnly: true, cell: ({ rule }) => <span class="badge warn">{rule}</span> },
          { name: 'what happened', share: 100, cell: ({ message }) => <p class="sentence">{message}</p> },
        ]}
      />
    </Panel>
  );
}

function NoFindings({ isFiltered }: { readonly isFiltered: boolean }): JSX.Element {
  return (
    <>
      {isFiltered ? 'No matching client has one.' : 'There are none.'}
      {usePageState().dashboard?.hasAdvice !== true && (
        <>
          {' '}
          With <code>conclave up --advice</code>, habits that harm in production are listed too.
        </>
      )}
    </>
  );
}
