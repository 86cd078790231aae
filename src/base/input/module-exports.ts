/** The exports of a user's module, which may be an ES module or CommonJS. */

type Exports = Readonly<Record<string, unknown>>;

/**
 * `namespace`: the result of `import()`. For CommonJS, its default export is `module.exports`, and Node finds only some
 * of the named exports in it. A compiler puts the source's default export there too, as `default`.
 */
export function exportsOf(namespace: unknown): Exports {
  const { default: inner, ...named } = namespace as Exports;
  const hasFields = typeof inner === 'object' || typeof inner === 'function';
  return { default: inner, ...(hasFields && (inner as Exports)), ...named };
}
