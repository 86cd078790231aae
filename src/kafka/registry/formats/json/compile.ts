/**
 * Compiles a schema and its references into rules. Keywords that violate the draft are omitted. URLs are only names
 * here, and are never fetched.
 */
import { isObject } from '../../../../base/input/objects.ts';
import { InvalidSchema } from '../format.ts';
import { MAX_DEPTH, MAX_STEP_LENGTH, MAX_URL_LENGTH } from '../limits.ts';
import { findDraft, readKeywords, type Draft } from './keywords.ts';
import { own, type Named, type Rule } from './rule.ts';
import { toRule } from './to-rule.ts';

/** The draft that Confluent assumes without `$schema`. */
const DEFAULT_DRAFT = 7;
const DEFAULT_URL = 'schema:/root/';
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
  /** The schema that has the keyword. */
  readonly holder: unknown;
  /** The rule that receives the reference's target. */
  readonly rule: { readonly path: string; readonly allOf: Rule[] };
}

export interface Compiled {
  readonly rule: Rule;
  /** Whether the schema follows its draft and every reference resolves. Otherwise the rule is only an approximation. */
  readonly isValid: boolean;
}

/** `documents`: the references by their names. `otherTargets`: for a schema whose `$ref` leads nowhere by its draft. */
export function compile(
  schema: unknown,
  documents: ReadonlyMap<string, unknown>,
  otherTargets: ReadonlyMap<unknown, unknown>,
): Compiled {
  const compiler = new Compiler(otherTargets);
  const rule = compiler.compileAll(schema, documents);
  return { rule, isValid: compiler.isValid };
}

class Compiler {
  /** By URL, and by the name of a reference. */
  readonly #resources = new Map<string, Resource>();
  readonly #resourceOf = new Map<unknown, Resource>();
  readonly #rules = new Map<unknown, Rule>();
  readonly #references: Reference[] = [];
  readonly #dynamicAnchorCounts = new Map<string, number>();
  readonly #otherTargets: ReadonlyMap<unknown, unknown>;
  isValid = true;

  constructor(otherTargets: ReadonlyMap<unknown, unknown>) {
    this.#otherTargets = otherTargets;
  }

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
    this.isValid &&= this.#references.every(({ rule }) => measureHeight(rule, heights, 0) <= 2 * MAX_DEPTH);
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
    this.isValid &&= isObject(schema);
    if (!isObject(schema)) return { path };
    const known = this.#rules.get(schema);
    if (known !== undefined) return known;
    const keywords = readKeywords(schema, outer.draft, () => (this.isValid = false));
    // Up to draft 7, the keywords beside a `$ref` are ignored. Generators rely on the id of a document all the same.
    const isOnlyReference = outer.draft <= 7 && keywords.has('$ref');
    const from = isOnlyReference && schema !== outer.schema ? outer : this.#enter(schema, keywords, outer, path);
    const compileInner = (inner: unknown, ...steps: string[]): Rule =>
      this.#compile(inner, from, `${path}/${steps.join('/').slice(0, MAX_STEP_LENGTH)}`);
    const references = REFERRING.filter((keyword) => keywords.has(keyword)).map((keyword) => {
      const rule = { path, allOf: [] };
      this.#references.push({ keyword, text: keywords.get(keyword) as string, from, rule, holder: schema });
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

  #resolve({ keyword, text, from, rule, holder }: Reference, root: Resource): Rule {
    const [name, fragment] = splitFragment(text);
    let resource = name === '' ? from : (this.#resources.get(resolveUrl(name, from.url)) ?? this.#resources.get(name));
    if (keyword !== '$ref' && resource?.dynamicAnchors.has(fragment) === true) {
      // The outermost schema with the anchor wins. Unless that is the root, it depends on the validation path.
      if (root.dynamicAnchors.has(fragment)) resource = root;
      else this.isValid &&= this.#dynamicAnchorCounts.get(fragment) === 1;
    }
    const target = resource && this.#findTarget(resource, fragment);
    this.isValid &&= target !== undefined;
    return target ?? this.#compile(this.#otherTargets.get(holder) ?? true, from, rule.path);
  }

  #findTarget(start: Resource, fragment: string): Rule | undefined {
    let target = start.anchors.get(fragment);
    let resource = start;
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

/** Resolves a reference against a base URL. A name that is not a URL stands for itself. */
function resolveUrl(text: string, base: string): string {
  const [name] = splitFragment(text);
  if (name === '') return base;
  const url = URL.canParse(name, base) ? new URL(name, base).href : name;
  if (url.length > MAX_URL_LENGTH)
    throw new InvalidSchema(`an $id or a $ref has more than ${MAX_URL_LENGTH} characters`);
  return url;
}

/** Returns the nesting depth of rules that apply to the same value. A cycle of such rules would never terminate. */
function measureHeight(rule: Rule, heights: Map<Rule, number>, depth: number): number {
  if (!heights.has(rule) && depth <= 2 * MAX_DEPTH) {
    heights.set(rule, Infinity);
    const lists = [rule.allOf, rule.anyOf, rule.oneOf, Object.values(rule.dependentSchemas ?? {})];
    const inner = [...lists.flat(), rule.not, rule.if, rule.then, rule.else].filter((one) => one !== undefined);
    heights.set(rule, 1 + inner.reduce((highest, one) => Math.max(highest, measureHeight(one, heights, depth + 1)), 0));
  }
  return heights.get(rule) ?? Infinity;
}
