/** The button and the dialog that register a schema, under any subject or as the next version of one. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { RegisteredSchema, SchemaVersion } from '../../../service/routes/schema-routes.ts';
import { pathOf, read } from '../../api.ts';
import { Dialog, DialogButton } from '../../components/dialog.tsx';
import { SelectField, TextField } from '../../components/fields.tsx';
import { prepareToGo } from '../../location.ts';
import { FORMATS, schemaText } from '../../state/schema-text.ts';

interface RegisterProps {
  /** The version that the form begins with. */
  readonly from?: SchemaVersion;
}

export function RegisterSchema(props: RegisterProps): JSX.Element {
  const text = props.from === undefined ? 'Register a schema' : 'Register a version';
  return (
    <DialogButton
      text={text}
      look="primary"
      dialog={(onClose) => <NewSchema {...props} title={text} onClose={onClose} />}
    />
  );
}

function NewSchema({
  from,
  ...dialog
}: RegisterProps & { readonly title: string; readonly onClose: () => void }): JSX.Element {
  const [subject, setSubject] = useState(from?.subject ?? '');
  const [schemaType, setType] = useState<string>(from?.schemaType ?? '');
  const [schema, setSchema] = useState(() => (from === undefined ? '' : schemaText(from)));
  const register = async (): Promise<void> => {
    const go = prepareToGo();
    const body = { schema, ...(schemaType !== '' && { schemaType }) };
    const stored = await read<RegisteredSchema>(pathOf('schemas', subject.trim()), { body });
    const compare = stored.isNew && from?.subject === stored.subject ? String(from.version) : '';
    go({
      view: 'schemas',
      name: stored.subject,
      query: { version: String(stored.version), compare, existing: stored.isNew ? '' : String(stored.version) },
    });
  };
  return (
    <Dialog {...dialog} verb="Register" isDisabled={subject.trim() === ''} onSubmit={register}>
      <div class="fields schema-fields">
        <TextField name="Subject" example="TOPIC-value" isRequired value={subject} onValue={setSubject} />
        <SelectField
          name="Format"
          choices={[['', 'from the text'], ...Object.entries(FORMATS)]}
          value={schemaType}
          onValue={setType}
        />
      </div>
      <TextField name="Text of the schema" kind="lines" isRequired value={schema} onValue={setSchema} />
      <p class="note">
        A type, an import or a <code>$ref</code> is taken from the subject with that name, or from the one that the
        previous version used.
      </p>
    </Dialog>
  );
}
