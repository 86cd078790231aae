/** The JSON Schema of a call's declared arguments, as a part of the OpenAPI document. */
import type { DeclaredArgument } from '../../text/call-arguments.js';

export interface ArgumentsSchema {
  readonly schema: Readonly<Record<string, unknown>> & { readonly minItems: number };
  /** The schemas that it refers to, by their names among the document's components. */
  readonly components: (readonly [name: string, schema: object])[];
}

/** `id`: unique in the document, and the start of each component's name. */
export function argumentsSchema(id: string, declared: readonly DeclaredArgument[]): ArgumentsSchema {
  const components: ArgumentsSchema['components'] = [];
  const prefixItems = declared.map(({ name, schema = {} }, position) => {
    const component = `${id}.${position + 1}`;
    const text = JSON.stringify(schema);
    // A reference is relative to its own schema, but would be resolved in the whole document.
    const moved = text.replaceAll('"$ref":"#', `"$ref":"#/components/schemas/${component}`);
    if (moved === text) return { ...schema, title: name };
    components.push([component, JSON.parse(moved) as object]);
    return { $ref: `#/components/schemas/${component}`, title: name };
  });
  const minItems = declared.findLastIndex(({ optional }) => !optional) + 1;
  const items = declared.length === 0 ? { items: {} } : { prefixItems };
  return { schema: { type: 'array', ...items, minItems, maxItems: declared.length }, components };
}
