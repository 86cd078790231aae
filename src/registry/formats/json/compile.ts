/** Compiles a schema and its references into rules. A URL is only a name here: nothing is fetched. */
import { isObject } from '../../../objects.js';
import { InvalidSchema } from '../format.js';
import { MAX_DEPTH, MAX_URL_LENGTH } from '../limits.js';
import { findDraft, readKeywords, type Draft } from './keywords.js';
import { own, type Named, type Rule } from './rule.js';
import { toRule } from './to-rule.js';

/** The draft that Confluent assumes without `$schema`. */
const DEFAULT_DRAFT = 7;
const DEFAULT_URL = 'schema:/root/';
/** A path appears in messages, which a huge name of a property must not inflate. */
const MAX_STEP_LENGTH = 200;
const REFERRING = ['$ref', '$recursiveRef', '$dynamicRef'];

/** A document, or a subschema with an `$id`. */
interface Resource {
  readonly schema: unknown;
  readonly url: string;
  readonly draft: Draft;
  readonly path: string;
  readonly anchors: Map<string, unknown>;
  /** The anchor of `$recursiveAnchor` has the empty name. */
  readonly dynamicAnchors: Map<string, unknown>;
}

interface Reference {
  readonly keyword: string;
  readonly text: string;
  readonly from: Resource;
  /** It receives the target. */
  readonly rule: { readonly path: string; readonly allOf: Rule[] };
}

export interface Compiled {
  readonly rule: Rule;
  readonly hasPatternProperties: boolean;
}

/** `documents`: the parsed texts of the references, by their names. */
export function compile(schema: unknown, documents: ReadonlyMap<string, unknown>): Compiled {
  const compiler = new Compiler();
  const rule = compiler.compileAll(schema, documents);
  return { rule, hasPatternProperties: compiler.hasPatternProperties };
}

class Compiler {
  /** By URL, and by the name of a reference. */
  readonly #resources = new Map<string, Resource>();
  readonly #resourceOf = new Map<unknown, Resource>();
  readonly #rules = new Map<unknown, Rule>();
  readonly #references: Reference[] = [];
  readonly #dynamicAnchorCounts = new Map<string, number>();
  hasPatternProperties = false;

  compileAll(schema: unknown, documents: ReadonlyMap<string, unknown>): Rule {
    const root = this.#addDocument(schema, DEFAULT_URL, '#');
    for (const [name, document] of documents) {
      const url = resolveUrl(name, root.url);
      const resource = this.#addDocument(document, url, `${name}#`);
      for (const key of [url, splitFragment(name)[0]])
        if (key !== root.url && key !== '') this.#resources.set(key, resource);
    }
    // A target under an unknown keyword is compiled only now, and can add references to this list.
    for (const reference of this.#references) reference.rule.allOf.push(this.#resolve(reference, root));
    const heights = new Map<Rule, number>();
    for (const { rule } of this.#references) measureHeight(rule, heights, 0);
    return this.#compile(schema, root, '#');
  }

  #addDocument(schema: unknown, url: string, path: string): Resource {
    const draft = (isObject(schema) ? findDraft(schema) : undefined) ?? DEFAULT_DRAFT;
    const resource = this.#addResource({ schema, url, draft, path });
    this.#compile(schema, resource, path);
    return this.#resourceOf.get(schema) ?? resource;
  }

  #addResource(context: Omit<Resource, 'anchors' | 'dynamicAnchors'>): Resource {
    const resource = { ...context, anchors: new Map(), dynamicAnchors: new Map() };
    if (!this.#resources.has(context.url)) this.#resources.set(context.url, resource);
    if (isObject(context.schema)) this.#resourceOf.set(context.schema, resource);
    return resource;
  }

  #compile(schema: unknown, outer: Resource, path: string): Rule {
    if (typeof schema === 'boolean') return schema ? { path } : { path, enum: [] };
    if (!isObject(schema)) throw new InvalidSchema(`${path} must be a schema: an object, true or false`);
    const known = this.#rules.get(schema);
    if (known !== undefined) return known;
    const keywords = readKeywords(schema, outer.draft, path);
    this.hasPatternProperties ||= keywords.has('patternProperties');
    // Up to draft 7, the keywords beside a `$ref` are ignored. Generators rely on the id of a document all the same.
    const isOnlyReference = outer.draft <= 7 && keywords.has('$ref');
    const from = isOnlyReference && schema !== outer.schema ? outer : this.#enter(schema, keywords, outer, path);
    const compileInner = (inner: unknown, ...steps: string[]): Rule =>
      this.#compile(inner, from, `${path}/${steps.join('/').slice(0, MAX_STEP_LENGTH)}`);
    const references = REFERRING.filter((keyword) => keywords.has(keyword)).map((keyword) => {
      const rule = { path, allOf: [] };
      this.#references.push({ keyword, text: keywords.get(keyword) as string, from, rule });
      return rule;
    });
    const whole = toRule({ keywords, draft: from.draft, path, references, compile: compileInner });
    const rule = isOnlyReference ? { path, allOf: references, hasDefault: keywords.has('default') } : whole;
    this.#rules.set(schema, rule);
    return rule;
  }

  /** Registers the id and the anchors of a schema, and returns the resource to which it belongs. */
  #enter(schema: unknown, keywords: ReadonlyMap<string, unknown>, outer: Resource, path: string): Resource {
    const [id, fragment] = splitFragment((keywords.get('$id') ?? keywords.get('id') ?? '') as string);
    const url = resolveUrl(id, outer.url);
    const resource = url === outer.url ? outer : this.#addResource({ schema, url, draft: outer.draft, path });
    const dynamic =
      keywords.get('$recursiveAnchor') === true ? '' : (keywords.get('$dynamicAnchor') as string | undefined);
    for (const anchor of [fragment, keywords.get('$anchor'), dynamic]) {
      if (typeof anchor === 'string' && anchor !== '') resource.anchors.set(anchor, schema);
    }
    if (dynamic !== undefined) {
      resource.dynamicAnchors.set(dynamic, schema);
      this.#dynamicAnchorCounts.set(dynamic, (this.#dynamicAnchorCounts.get(dynamic) ?? 0) + 1);
    }
    return resource;
  }

  #resolve({ keyword, text, from, rule }: Reference, root: Resource): Rule {
    const fail = (reason: string): never => {
      throw new InvalidSchema(`the ${keyword} ${JSON.stringify(text)} at ${rule.path} ${reason}`);
    };
    const [name, fragment] = splitFragment(text);
    const found = name === '' ? from : (this.#resources.get(resolveUrl(name, from.url)) ?? this.#resources.get(name));
    let resource = found ?? fail('leads nowhere; add a reference with that name, since URLs are not fetched');
    if (keyword !== '$ref' && resource.dynamicAnchors.has(fragment)) {
      // The outermost schema with the anchor counts. Unless that is the root, it depends on the way of the validation.
      if (root.dynamicAnchors.has(fragment)) resource = root;
      else if (this.#dynamicAnchorCounts.get(fragment) !== 1)
        fail('has several possible targets, which is not supported');
    }
    return this.#findTarget(resource, fragment) ?? fail('leads nowhere');
  }

  #findTarget(start: Resource, fragment: string): Rule | undefined {
    let [target, resource] = [start.anchors.get(fragment), start];
    if (target === undefined && /^(\/|$)/.test(fragment)) {
      target = start.schema;
      for (const step of fragment.split('/').slice(1)) {
        if (typeof target !== 'object' || target === null) return undefined;
        target = own(target as Named<unknown>, step.replaceAll('~1', '/').replaceAll('~0', '~'));
        resource = this.#resourceOf.get(target) ?? resource;
      }
    }
    return target === undefined ? undefined : this.#compile(target, resource, start.path + fragment);
  }
}

function splitFragment(text: string): [string, string] {
  const [name = '', ...rest] = text.split('#');
  try {
    return [name, decodeURIComponent(rest.join('#'))];
  } catch {
    return [name, rest.join('#')];
  }
}

/** A name that is not a URL stands for itself. */
function resolveUrl(text: string, base: string): string {
  const [name] = splitFragment(text);
  if (name === '') return base;
  const url = URL.canParse(name, base) ? new URL(name, base).href : name;
  if (url.length > MAX_URL_LENGTH)
    throw new InvalidSchema(`an $id or a $ref has more than ${MAX_URL_LENGTH} characters`);
  return url;
}

/** Returns how many rules apply to the same value, one inside the other. A circle of those would never end. */
function measureHeight(rule: Rule, heights: Map<Rule, number>, depth: number): number {
  let height = heights.get(rule);
  if (height === undefined && depth <= 2 * MAX_DEPTH) {
    const lists = [rule.allOf, rule.anyOf, rule.oneOf, Object.values(rule.dependentSchemas ?? {})];
    const inner = [...lists.flat(), rule.not, rule.if, rule.then, rule.else].filter((one) => one !== undefined);
    height = 1 + inner.reduce((highest, one) => Math.max(highest, measureHeight(one, heights, depth + 1)), 0);
    heights.set(rule, height);
  }
  if (height !== undefined && height <= 2 * MAX_DEPTH) return height;
  throw new InvalidSchema(`the references at ${rule.path} form a circle, or a chain of more than ${MAX_DEPTH}`);
}
