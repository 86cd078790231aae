/** The names of the store's methods, so that a launcher need not load the store before it starts a cluster. */
import type { MetadataStore } from '../../../index.ts';
import { METHOD_FORMS } from '../../../metadata/store/method-forms.ts';

const GROUPS = 'groups.';
const NAMED = [...new Set(Object.values(METHOD_FORMS).map((form) => form.slice(0, form.indexOf('('))))];
const GENERAL: readonly (keyof MetadataStore & string)[] = ['propose', 'query', 'watch', 'view', 'close'];

export const STORE_METHODS = [...NAMED.filter((name) => !name.startsWith(GROUPS)), ...GENERAL];
export const GROUP_METHODS = NAMED.filter((name) => name.startsWith(GROUPS)).map((name) => name.slice(GROUPS.length));
