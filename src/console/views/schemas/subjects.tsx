/** The list of the schema registry's subjects. */
import type { JSX } from 'preact';
import type { SubjectRow } from '../../../service/routes/schema-routes.js';
import { useAbilities } from '../../abilities.js';
import { Listing } from '../../components/listing.js';
import { Name } from '../../components/name.js';
import { useServedPage } from '../../components/paging.js';
import { SearchField } from '../../components/search.js';
import { ViewHead } from '../../components/view.js';
import { useQuery } from '../../location.js';
import { plural } from '../../state/numbers.js';
import { formatName } from '../../state/schema-text.js';
import { RegisterSchema } from './register-schema.js';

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
