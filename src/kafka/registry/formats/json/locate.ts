/** Finds the target of a `$ref` where Confluent's registry finds it. That is not always where the drafts say. */
import { isFields, type Json, type Fields } from '../json-text.ts';
import { MAX_STEP_LENGTH, MAX_URL_LENGTH } from '../limits.ts';

/** Confluent reads the drafts 2019-09 and 2020-12 alike, and with another library than the older ones. */
export type Dialect = 4 | 6 | 7 | 'modern';

export interface Place {
  readonly dialect: Dialect;
  readonly path: string;
  /** The URL against which its `$ref` is resolved. It may be relative or empty. */
  readonly base: string;
  readonly document: Json;
}

const MODERN_BASE = 'mem://input/';
const OLD_META_SCHEMA = /^https?:\/\/json-schema\.org\/(?:draft-0([467])\/)?schema/;
const MODERN_META_SCHEMA = /^https?:\/\/json-schema\.org\/draft\/(2019-09|2020-12)\/(schema|meta\/[a-z-]+)#?$/;

export class Locator {
  /** The location of every object in the opened documents. */
  readonly places = new Map<Json, Place>();
  readonly dialect: Dialect;
  /** The references by their names and URLs. */
  readonly #documents = new Map<string, { readonly name: string; readonly url: string; readonly document: Json }>();
  /** By id, by anchor, and by the URL of each `$ref` so far. */
  readonly #targets = new Map<string, Json>();

  constructor(root: Json, documents: ReadonlyMap<string, Json>) {
    const url = isFields(root) ? root.get('$schema') : undefined;
    this.dialect = typeof url === 'string' && MODERN_META_SCHEMA.test(url) ? 'modern' : oldDraftOf(root, 7);
    const isModern = this.dialect === 'modern';
    this.#open(root, isModern ? MODERN_BASE : '', '#');
    for (const [name, document] of documents) {
      const entry = {
        name,
        document,
        url: resolve(name, isModern ? MODERN_BASE : (this.places.get(root)?.base ?? '')),
      };
      for (const key of isModern ? [name, `./${name}`, entry.url] : [entry.url]) this.#documents.set(key, entry);
    }
  }

  /** Undefined: the `$ref` leads nowhere. */
  find(text: string, from: Place): Json | undefined {
    const isModern = this.dialect === 'modern';
    const url = isModern && this.#documents.has(addressOf(text)) ? text : resolve(text, from.base);
    const address = addressOf(url);
    const fragment = url.slice(addressOf(url).length + 1);
    const start = this.#findDocument(address, text.startsWith('#'), from) ?? null;
    const named = this.#targets.get(url) ?? this.#targets.get(`${this.places.get(start)?.base}#${fragment}`);
    const schema = named ?? follow(start, !isModern && fragment.length === 1 ? '' : fragment);
    if (schema !== undefined) this.#targets.set(url, schema);
    return schema;
  }

  /** Confluent has the meta-schemas built in. */
  isMetaSchema(text: string): boolean {
    const isOld = /^https?:\/\/json-schema\.org\/draft-0[467]\/schema$/.test(addressOf(text));
    return isOld || (this.dialect === 'modern' && MODERN_META_SCHEMA.test(addressOf(text)));
  }

  /** In the older drafts, a pointer starts at the top of its document, whatever ids lie between. */
  #findDocument(address: string, isLocal: boolean, from: Place): Json | undefined {
    const withId = this.dialect === 'modern' ? this.#targets.get(address) : undefined;
    if (withId !== undefined || isLocal) return withId ?? from.document;
    const entry = this.#documents.get(address);
    if (entry !== undefined && !this.places.has(entry.document))
      this.#open(entry.document, entry.url, `${entry.name}#`);
    return entry?.document;
  }

  #open(document: Json, base: string, path: string): void {
    const dialect = this.dialect === 'modern' ? 'modern' : oldDraftOf(document, this.dialect);
    if (dialect === 'modern' && !this.#targets.has(base)) this.#targets.set(base, document);
    this.#visit(document, { dialect, path, base, document });
  }

  #visit(json: Json, outer: Place): void {
    if (!isFields(json) && !Array.isArray(json)) return;
    const place = isFields(json) ? this.#enter(json, outer) : outer;
    for (const [step, inner] of json.entries())
      this.#visit(inner, { ...place, path: `${place.path}/${String(step).slice(0, MAX_STEP_LENGTH)}` });
  }

  #enter(json: Fields, outer: Place): Place {
    const id = json.get(outer.dialect === 4 ? 'id' : '$id');
    const hasId = typeof id === 'string' && id.length + outer.base.length <= 2 * MAX_URL_LENGTH;
    const place = hasId ? { ...outer, base: addressOf(resolve(id, outer.base)) } : outer;
    this.places.set(json, place);
    // The older drafts know an id only as it is written.
    if (hasId) this.#targets.set(outer.dialect === 'modern' ? place.base : id, json);
    for (const anchor of outer.dialect === 'modern' ? [json.get('$anchor'), json.get('$dynamicAnchor')] : [])
      if (typeof anchor === 'string') this.#targets.set(`${place.base}#${anchor}`, json);
    return place;
  }
}

function oldDraftOf(document: Json, otherwise: 4 | 6 | 7): 4 | 6 | 7 {
  const url = isFields(document) ? document.get('$schema') : undefined;
  const match = typeof url === 'string' ? OLD_META_SCHEMA.exec(url) : null;
  return match === null ? otherwise : (Number(match[1] ?? 4) as 4 | 6 | 7);
}

function addressOf(url: string): string {
  return url.split('#', 1).join();
}

/** Whether Java's class `URI` takes it. */
export function isUri(text: string): boolean {
  return !/[\s"<>\\^`{|}]|%(?![\da-f]{2})/i.test(text) && text.split('#').length <= 2;
}

/** Without a base, or with one such as a URN, even `./` stays. */
function resolve(text: string, base: string): string {
  if (text.startsWith('#')) return base + text;
  if (/^$|^[a-z]+:(?!\/)/i.test(base) || URL.canParse(text)) return text;
  const prefix = URL.canParse(base) ? '' : 'relative:/';
  return URL.canParse(text, prefix + base) ? new URL(text, prefix + base).href.replace(/^relative:\//, '') : text;
}

/** At the top of a document, `$defs` also finds what `definitions` has. */
function follow(document: Json, pointer: string): Json | undefined {
  const [first, ...steps] = new URLSearchParams(`=${pointer.replaceAll('&', '%26')}`).get('')?.split('/') ?? [];
  const walk = (way: readonly string[]): Json | undefined =>
    way.reduce((json: Json | undefined, step) => {
      if (isFields(json)) return json.get(step.replaceAll('~1', '/').replaceAll('~0', '~'));
      return Array.isArray(json) ? json[Number(step)] : undefined;
    }, document);
  if (first !== '' || document === null) return undefined;
  return walk(steps) ?? (steps[0] === '$defs' ? walk(steps.with(0, 'definitions')) : undefined);
}
