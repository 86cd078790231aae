/** Input fields whose values are query parameters of the URL. */
import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { changeQuery, useQuery } from '../location.ts';
import { Checkbox } from './fields.tsx';

/** The debounce time, so that a quickly typed word is one search. */
const TYPING_MS = 150;

/** Each new search begins on the first page, with nothing open. */
export function search(term: string, value: string): void {
  changeQuery({ page: '', open: '', [term]: value });
}

/** For a field that is typed into. The URL follows after a moment. */
export function useQueryParameter(term: string): { readonly value: string; readonly onValue: (value: string) => void } {
  const inUrl = useQuery()[term] ?? '';
  const [typed, setTyped] = useState<string | null>(null);
  const timer = useRef<number | undefined>(undefined);
  useEffect(() => () => clearTimeout(timer.current), []);
  return {
    value: typed ?? inUrl,
    onValue(value) {
      setTyped(value);
      clearTimeout(timer.current);
      timer.current = window.setTimeout(() => {
        search(term, value);
        setTyped(null);
      }, TYPING_MS);
    },
  };
}

/** Lets the key `/` focus a field from anywhere in the view. */
export function useSlashKey(findField: () => HTMLElement | null | undefined): void {
  useEffect(() => {
    const jump = (event: KeyboardEvent): void => {
      const isTyping = event.target instanceof Element && event.target.closest('input, textarea, select, dialog');
      if (event.key !== '/' || event.ctrlKey || event.metaKey || isTyping) return;
      event.preventDefault();
      findField()?.focus();
    };
    addEventListener('keydown', jump);
    return () => removeEventListener('keydown', jump);
  }, []);
}

export function SearchField({ name, term = 'find' }: { readonly name: string; readonly term?: string }): JSX.Element {
  const { value, onValue } = useQueryParameter(term);
  const input = useRef<HTMLInputElement>(null);
  useSlashKey(() => input.current);
  return (
    <span class="search">
      <input
        ref={input}
        type="search"
        aria-label={name}
        aria-keyshortcuts="/"
        placeholder={name}
        autocomplete="off"
        spellcheck={false}
        value={value}
        onInput={(event) => onValue(event.currentTarget.value)}
      />
      <kbd aria-hidden="true">/</kbd>
    </span>
  );
}

export function OnlyProblems(): JSX.Element {
  const isChecked = useQuery()['onlyProblems'] === 'true';
  return (
    <Checkbox name="Only problems" isChecked={isChecked} onChange={(is) => search('onlyProblems', is ? 'true' : '')} />
  );
}
