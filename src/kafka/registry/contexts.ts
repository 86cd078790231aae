/**
 * A context has its own subjects and ids. The subject `:.team:orders` is `orders` in the context `.team`, and one
 * without such a prefix is in the default context. `:.team:` alone names the context, for its settings.
 */

export const DEFAULT_CONTEXT = '.';
/** The global context, whose settings apply in all contexts. It has no subjects. */
export const GLOBAL_CONTEXT = '.__GLOBAL';

export function splitSubject(subject: string): { readonly context: string; readonly name: string } {
  const [prefix = '', context = DEFAULT_CONTEXT] = /^:(\.[^:]*):?/.exec(subject) ?? [];
  return { context, name: subject.slice(prefix.length) };
}

export function contextOf(subject: string): string {
  return splitSubject(subject).context;
}

export function inContext(context: string, name = ''): string {
  return context === DEFAULT_CONTEXT ? name : `:${context}:${name}`;
}

/**
 * The subject's stored name. A subject without a prefix is in the context of `neighbour`, as references and aliases
 * are.
 */
export function fullSubject(subject: string, neighbour = ''): string {
  const { context, name } = splitSubject(subject);
  return inContext(name === subject ? contextOf(neighbour) : context, name);
}

/** The same schema, with references that name their subjects in full. */
export function withFullReferences<Schema extends { readonly references: readonly { readonly subject: string }[] }>(
  schema: Schema,
  subject: string,
): Schema {
  const references = schema.references.map((each) => ({ ...each, subject: fullSubject(each.subject, subject) }));
  return { ...schema, references };
}
