/** All settings of a topic under Kafka's names, and the dialog that changes one. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { ConfigChange } from '../../../index.ts';
import type { ServedSetting as Setting } from '../../../service/results/served-topics.ts';
import { useAbilities } from '../../abilities.ts';
import { patch, pathOf } from '../../api.ts';
import { Dialog, DialogButton } from '../../components/dialog.tsx';
import { Checkbox, TextField } from '../../components/fields.tsx';
import { Listing } from '../../components/listing.tsx';
import { Name } from '../../components/name.tsx';
import { usePageOf } from '../../components/paging.ts';
import { usePolled } from '../../components/polling.ts';
import { SearchField } from '../../components/search.tsx';
import { useQuery } from '../../location.ts';
import { inWords, DEFAULT_SETTINGS } from '../../state/setting-text.ts';

const SOURCES: Readonly<Record<Setting['source'], string>> = {
  DYNAMIC_TOPIC_CONFIG: 'this topic',
  DYNAMIC_DEFAULT_BROKER_CONFIG: 'cluster default',
  STATIC_BROKER_CONFIG: 'the brokers',
  DEFAULT_CONFIG: "Kafka's default",
};

export function Settings({ topic }: { readonly topic: string }): JSX.Element {
  const { find = '' } = useQuery();
  const path = `${pathOf('topics', topic)}/configs`;
  const { value: all, failure } = usePolled<Setting[]>(path);
  const found = all?.filter(({ key }) => key.includes(find.toLowerCase())).sort(byUse);
  return (
    <div class="panel">
      <div class="toolbar" role="search">
        <SearchField name="Find settings" />
        <span class="note">These values are in force.</span>
      </div>
      <Listing
        noun="settings"
        list={usePageOf(found, failure)}
        none="No setting matches."
        keyOf={({ key }) => key}
        columns={[
          { name: 'setting', share: 45, cell: ({ key }) => <Name text={key} /> },
          { name: 'value', share: 35, cell: (setting) => <Value setting={setting} /> },
          {
            name: 'source',
            share: 20,
            isWideOnly: true,
            cell: ({ source }) => <span class={source === 'DEFAULT_CONFIG' ? 'soft' : ''}>{SOURCES[source]}</span>,
          },
          useAbilities().mayChange && {
            name: 'actions',
            kind: 'buttons',
            cell: (setting) => (
              <DialogButton
                text="Change"
                label={`Change ${setting.key}`}
                dialog={(onClose) => <Change path={path} setting={setting} onClose={onClose} />}
              />
            ),
          },
        ]}
      />
    </div>
  );
}

/** Sorts the topic's own settings first, then those from the brokers, then the commonly changed ones. */
function byUse(one: Setting, other: Setting): number {
  const rank = ({ key, isSet, source }: Setting): number =>
    isSet ? 0 : source === 'STATIC_BROKER_CONFIG' ? 1 : DEFAULT_SETTINGS.has(key) ? 2 : 3;
  return rank(one) - rank(other) || one.key.localeCompare(other.key, 'en');
}

function Value({ setting: { key, value, isSet, source } }: { readonly setting: Setting }): JSX.Element {
  return (
    <div class={source === 'DEFAULT_CONFIG' ? 'with-remark soft' : 'with-remark'}>
      <Name text={value === '' ? '–' : value} /> <span class="remark">{inWords(key, value)}</span>{' '}
      {isSet && <span class="badge accent">set</span>}
    </div>
  );
}

/** A change of these can delete messages at once. */
const DELETING_SETTINGS = new Set(['retention.ms', 'retention.bytes', 'cleanup.policy']);

interface ChangeProps {
  readonly path: string;
  readonly setting: Setting;
  readonly onClose: () => void;
}

function Change({ path, setting: { key, isSet, ...setting }, onClose }: ChangeProps): JSX.Element {
  const [value, setValue] = useState(setting.value);
  const [isRestored, setRestored] = useState(false);
  const change: ConfigChange = isRestored ? { key, op: 'delete' } : { key, op: 'set', value };
  const meaning = DEFAULT_SETTINGS.get(key);
  return (
    <Dialog
      title={`Change ${key}`}
      verb="Save"
      isRisky={DELETING_SETTINGS.has(key)}
      onSubmit={() => patch(path, { changes: [change] })}
      onClose={onClose}
    >
      {meaning !== undefined && <p>{meaning}</p>}
      <TextField name="Value" value={value} isDisabled={isRestored} onValue={setValue} />
      <p class="note" role="status">
        {!isRestored && inWords(key, value)}
      </p>
      {isSet && <Checkbox name="Restore the default" isChecked={isRestored} onChange={setRestored} />}
    </Dialog>
  );
}
