/** The list of the schema registry's subjects. */
import type { JSX } from 'preact';
import type { SubjectRow } from '../../../service/routes/schema-routes.ts';
import { useAbilities } from '../../abilities.ts';
import { Listing } from '../../components/listing.tsx';
import { Name } from '../../components/name.tsx';
import { useServedPage } from '../../components/paging.ts';
import { SearchField } from '../../components/search.tsx';
import { ViewHead } from '../../components/view.tsx';
import { useQuery } from '../../location.ts';
import { plural } from '../../state/numbers.ts';
import { formatName } from '../../state/schema-text.ts';
import { RegisterSchema } from './register-schema.tsx';

const NO_SUBJECTS =
  'There are no subjects yet. A producer registers one with its first message, and conclave up --schemas loads a folder.';

export function SubjectsView(): JSX.Element {
  const { hasRegistry, mayChange } = useAbilities();
  return (
    <>
      <ViewHead title="Schemas">{hasRegistry && mayChange && <RegisterSchema />}</ViewHead>
      {hasRegistry ? (
        <Subjects />
      ) : (
        <p class="panel none">
          No schema registry runs here. To get one, start with <code>conclave up --schema-registry</code>.
        </p>
      )}
    </>
  );
}

function Subjects(): JSX.Element {
  const { find = '' } = useQuery();
  const list = useServedPage<SubjectRow>('/v1/schemas', { find });
  return (
    <div class="panel">
      <div class="toolbar" role="search">
        <SearchField name="Find subjects" />
        <span class="note">{list.page !== null && plural(list.page.total, 'subject')}</span>
      </div>
      <Listing
        noun="subjects"
        list={list}
        none={find === '' ? NO_SUBJECTS : 'No subject matches.'}
        keyOf={({ subject }) => subject}
        columns={[
          {
            name: 'subject',
            share: 65,
            cell: ({ subject: name }) => <Name text={name} to={{ view: 'schemas', name }} />,
          },
          { name: 'format', cell: ({ schemaType }) => formatName(schemaType) },
          { name: 'version', kind: 'number', cell: ({ version }) => version },
          { name: 'schema id', kind: 'number', isWideOnly: true, cell: ({ id }) => id },
        ]}
      />
    </div>
  );
}
