/** The labelled fields of forms. Each keeps its value as the text that was typed. */
import type { JSX } from 'preact';
import { useId } from 'preact/hooks';

interface FieldProps {
  readonly name: string;
  readonly value: string;
  readonly onValue: (value: string) => void;
}

interface TextFieldProps extends FieldProps {
  /** The kind of input. Default: a single line. */
  readonly kind?: 'line' | 'lines' | 'time';
  readonly example?: string;
  /** Autocomplete suggestions. */
  readonly offers?: readonly string[];
  readonly isRequired?: boolean;
  readonly isDisabled?: boolean;
}

export function TextField({ name, kind = 'line', value, offers, onValue, ...more }: TextFieldProps): JSX.Element {
  const id = useId();
  const shared = {
    autocomplete: 'off',
    spellcheck: false,
    value,
    placeholder: more.example,
    required: more.isRequired,
    disabled: more.isDisabled,
    onInput: (event: { readonly currentTarget: { readonly value: string } }) => onValue(event.currentTarget.value),
  } as const;
  return (
    <label class={`field ${kind}`}>
      <span>{name}</span>
      {kind === 'line' && <input type="text" list={offers && id} {...shared} />}
      {kind === 'lines' && <textarea rows={3} {...shared} />}
      {kind === 'time' && <input type="datetime-local" step="1" {...shared} />}
      {offers !== undefined && (
        <datalist id={id}>
          {offers.map((offer) => (
            <option key={offer} value={offer} />
          ))}
        </datalist>
      )}
    </label>
  );
}

interface NumberFieldProps extends FieldProps {
  readonly least?: number;
  readonly most?: number;
  /** Allows fractions. Without it, only integers are accepted. */
  readonly step?: 'any';
  /** What an empty field means. If absent, the field is required. */
  readonly ifEmpty?: string;
}

export function NumberField({ name, value, least, most, step, ifEmpty, onValue }: NumberFieldProps): JSX.Element {
  return (
    <label class="field">
      <span>{name}</span>
      <input
        type="number"
        min={least}
        max={most}
        step={step}
        placeholder={ifEmpty}
        required={ifEmpty === undefined}
        value={value}
        onInput={(event) => onValue(event.currentTarget.value)}
      />
    </label>
  );
}

interface SelectFieldProps extends FieldProps {
  readonly choices: readonly (readonly [value: string, text: string])[];
}

export function SelectField({ name, value, choices, onValue }: SelectFieldProps): JSX.Element {
  return (
    <label class="field line">
      <span>{name}</span>
      <select aria-label={name} value={value} onChange={(event) => onValue(event.currentTarget.value)}>
        {choices.map(([each, text]) => (
          <option key={each} value={each}>
            {text}
          </option>
        ))}
      </select>
    </label>
  );
}

interface CheckboxProps {
  readonly name: string;
  readonly isChecked: boolean;
  readonly onChange: (isChecked: boolean) => void;
}

export function Checkbox({ name, isChecked, onChange }: CheckboxProps): JSX.Element {
  return (
    <label class="choice">
      <input type="checkbox" checked={isChecked} onChange={(event) => onChange(event.currentTarget.checked)} />
      <span>{name}</span>
    </label>
  );
}
