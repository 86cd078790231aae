/** Chooses which messages of a topic are listed. Each change takes effect at once, and is kept in the URL. */
import type { ComponentChildren, JSX } from 'preact';
import { Checkbox, NumberField, SelectField, TextField } from '../../components/fields.tsx';
import { search, SearchField, useQueryParameter } from '../../components/search.tsx';
import { changeQuery, useQuery } from '../../location.ts';
import { STARTS } from '../../state/message-query.ts';

/** `children`: buttons at the end of the first line. */
export function MessageSearch({ children }: { readonly children: ComponentChildren }): JSX.Element {
  const { from = '', follow } = useQuery();
  const key = useQueryParameter('key');
  const partition = useQueryParameter('partition');
  const offset = useQueryParameter('offset');
  const time = useQueryParameter('time');
  return (
    <div class="stack" role="search" aria-label="Messages">
      <div class="toolbar">
        <SearchField name="Find text in messages" term="contains" />
        <Checkbox
          name="Follow"
          isChecked={follow !== 'false'}
          onChange={(isChecked) => changeQuery({ follow: isChecked ? '' : 'false', open: '' })}
        />
        <div class="actions">{children}</div>
      </div>
      <div class="fields filters">
        <TextField name="Key" example="any" {...key} />
        <NumberField name="Partition" least={0} ifEmpty="all" {...partition} />
        <SelectField name="Show" choices={STARTS} value={from} onValue={(value) => search('from', value)} />
        {from === 'offset' && <NumberField name="Offset" least={0} ifEmpty="0" {...offset} />}
        {from === 'time' && <TextField name="Time" kind="time" {...time} />}
      </div>
      {from === 'time' && time.value === '' && (
        <p class="note warn">Fill in every part of the time. Until then, the list begins with the first message.</p>
      )}
    </div>
  );
}
