/** The settings of one broker as DescribeConfigs has them: each with the value in force, and where that comes from. */
import type { JSX } from 'preact';
import type { BrokerSetting } from '../../../index.ts';
import type { DashboardState } from '../../../service/live/dashboard-state.ts';
import { SelectField } from '../../components/fields.tsx';
import { Listing } from '../../components/listing.tsx';
import { Name } from '../../components/name.tsx';
import { usePageOf } from '../../components/paging.ts';
import { usePolled } from '../../components/polling.ts';
import { search, SearchField } from '../../components/search.tsx';
import { useQuery } from '../../location.ts';
import { inWords } from '../../state/setting-text.ts';

const SOURCES: Readonly<Record<BrokerSetting['source'], string>> = {
  DYNAMIC_BROKER_CONFIG: 'set for this broker',
  DYNAMIC_DEFAULT_BROKER_CONFIG: 'cluster default',
  STATIC_BROKER_CONFIG: 'set at the start',
  DEFAULT_CONFIG: "Kafka's default",
};

const isDefault = ({ source }: BrokerSetting): boolean => source === 'DEFAULT_CONFIG';

export function BrokerSettings({ dashboard }: { readonly dashboard: DashboardState }): JSX.Element {
  const { find = '', broker } = useQuery();
  const ids = dashboard.brokers.map(({ id }) => String(id));
  const id = ids.find((each) => each === broker) ?? ids[0] ?? '';
  const { value: all, failure, isCurrent } = usePolled<BrokerSetting[]>(`/v1/brokers/${id}/configs`);
  const found = (isCurrent ? all : null)?.filter(({ key }) => key.includes(find.toLowerCase()));
  found?.sort((one, other) => Number(isDefault(one)) - Number(isDefault(other)));
  return (
    <div class="panel">
      <div class="toolbar" role="search">
        <SearchField name="Find settings" />
        <SelectField
          name="Broker"
          value={id}
          choices={ids.map((each) => [each, each])}
          onValue={(each) => search('broker', each)}
        />
      </div>
      <Listing
        noun="settings"
        list={usePageOf(found, failure, { term: 'page', size: 500 })}
        none="No setting matches."
        keyOf={({ key }) => key}
        columns={[
          { name: 'setting', share: 40, cell: ({ key }) => <Name text={key} /> },
          { name: 'value', share: 40, cell: valueOf },
          {
            name: 'source',
            share: 20,
            cell: (each) => <span class={isDefault(each) ? 'soft' : ''}>{SOURCES[each.source]}</span>,
          },
        ]}
      />
    </div>
  );
}

function valueOf({ key, value, isIgnored }: BrokerSetting): JSX.Element {
  return (
    <div class="with-remark">
      <Name text={value === null || value === '' ? '–' : value} />{' '}
      <span class="remark">{isIgnored ? 'has no effect here' : inWords(key, value ?? '')}</span>
    </div>
  );
}
