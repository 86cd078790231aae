/** The view of one subject: its settings, its versions, and one of them with its references, or what it has changed. */
import type { JSX } from 'preact';
import type { SchemaVersion, ServedSubject } from '../../../service/routes/schema-routes.js';
import { useAbilities } from '../../abilities.js';
import { pathOf } from '../../api.js';
import { CopyButton } from '../../components/copy-button.js';
import { SelectField } from '../../components/fields.js';
import { Name } from '../../components/name.js';
import { FailureNote, Panel } from '../../components/panel.js';
import { usePolled } from '../../components/polling.js';
import { Table } from '../../components/table.js';
import { ViewHead } from '../../components/view.js';
import { go, useQuery, withQuery } from '../../location.js';
import { whole } from '../../state/numbers.js';
import { searchOf } from '../../state/route.js';
import { formatName, inContextOf, schemaText } from '../../state/schema-text.js';
import { Difference } from './difference.js';
import { RegisterSchema } from './register-schema.js';

const PARENT = ['Schemas', { view: 'schemas' }] as const;

export function SubjectView({ subject }: { readonly subject: string }): JSX.Element {
  const { version = '', existing } = useQuery();
  const { value, failure } = usePolled<ServedSubject>(`${pathOf('schemas', subject)}${searchOf({ version })}`);
  const { mayChange } = useAbilities();
  const served = failure?.code === 'NotFound' ? null : value;
  return (
    <>
      <ViewHead title={subject} parent={PARENT} facts={served === null ? [] : factsOf(served)}>
        {mayChange && served !== null && <RegisterSchema from={served.shown} />}
      </ViewHead>
      <FailureNote failure={failure} />
      {existing === version && (
        <p class="banner" role="status">
          No version was added, since version {version} already has this schema.
        </p>
      )}
      {served !== null && <Version {...served} />}
      {served !== null && <References {...served.shown} />}
    </>
  );
}

function factsOf({ shown, versions, compatibility, mode }: ServedSubject): [string, string][] {
  return [
    ['Format', formatName(shown.schemaType)],
    ['Versions', whole(versions.length)],
    ['Compatibility', compatibility],
    ['Mode', mode],
  ];
}

function Version({ shown, versions }: ServedSubject): JSX.Element {
  const { compare = '' } = useQuery();
  const choices = versions
    .toReversed()
    .map((each, index) => [String(each), `${each}${index === 0 ? ' (latest)' : ''}`] as const);
  const others = choices.filter(([each]) => each !== String(shown.version));
  const other = others.find(([each]) => each === compare)?.[0] ?? '';
  return (
    <div class="panel schema">
      <div class="toolbar">
        <SelectField
          name="Version"
          choices={choices}
          value={String(shown.version)}
          onValue={(version) => go(withQuery({ version }))}
        />
        {others.length > 0 && (
          <SelectField
            name="Compare with"
            choices={[['', 'none'], ...others]}
            value={other}
            onValue={(each) => go(withQuery({ compare: each }))}
          />
        )}
        <span class="note">schema id {shown.id}</span>
        <CopyButton text={shown.schema} what="the schema" />
      </div>
      {other === '' ? (
        <pre class="editor" tabIndex={0} aria-label="Schema">
          {schemaText(shown)}
        </pre>
      ) : (
        <Difference shown={shown} version={other} />
      )}
    </div>
  );
}

function References({ subject, references = [] }: SchemaVersion): JSX.Element | null {
  if (references.length === 0) return null;
  return (
    <Panel title="References">
      <Table
        label="references"
        rows={references}
        keyOf={({ name }) => name}
        columns={[
          { name: 'name', share: 45, cell: ({ name }) => <Name text={name} /> },
          {
            name: 'subject',
            share: 45,
            cell: ({ subject: name, version }) => (
              <Name
                text={name}
                to={{ view: 'schemas', name: inContextOf(subject, name), query: { version: String(version) } }}
              />
            ),
          },
          { name: 'version', kind: 'number', cell: ({ version }) => version },
        ]}
      />
    </Panel>
  );
}
