/** The view of one subject: its settings, its versions, and one of them with its references, or what it has changed. */
import type { JSX } from 'preact';
import type { SchemaVersion, ServedSubject } from '../../../service/routes/schema-routes.ts';
import { useAbilities } from '../../abilities.ts';
import { pathOf } from '../../api.ts';
import { CopyButton } from '../../components/copy-button.tsx';
import { SelectField } from '../../components/fields.tsx';
import { Name } from '../../components/name.tsx';
import { FailureNote, Panel } from '../../components/panel.tsx';
import { usePolled } from '../../components/polling.ts';
import { Table } from '../../components/table.tsx';
import { ViewHead } from '../../components/view.tsx';
import { go, useQuery, withQuery } from '../../location.ts';
import { whole } from '../../state/numbers.ts';
import { searchOf } from '../../state/route.ts';
import { formatName, inContextOf, schemaText } from '../../state/schema-text.ts';
import { Difference } from './difference.tsx';
import { RegisterSchema } from './register-schema.tsx';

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
