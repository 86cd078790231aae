/**
 * Joins the compiled modules into the few files that threads and programs load. Each thread pays for every file, byte
 * and module of Node that it loads, in time and in memory.
 */
import fs from 'node:fs';
import { basename, relative, resolve, sep } from 'node:path';

const THREADS = [
  'dist/src/runtime/thread.js',
  'dist/src/runtime/without-break.js',
  'dist/src/cli/launch/request-thread.js',
];
const ACTORS = ['raft-node', 'metadata-store', 'transport-link', 'etcd-log', 'broker', 'schema-registry'];
/** The packages that become part of the bundles, each with its file. Those that end in `.js` are CommonJS. */
const INCLUDED = {
  comlink: 'comlink/dist/esm/comlink.mjs',
  'crc-32/crc32c.js': 'crc-32/crc32c.js',
  fzstd: 'fzstd/esm/index.mjs',
  immer: 'immer/dist/immer.mjs',
  piscina: 'piscina/dist/index.js',
};
/** Each takes a millisecond or more to load, and most threads never call it. */
const LOADED_ON_USE = /^(var \w+ = )(require\(['"]node:(?:crypto|fs\/promises|http2|module|net|os|tls|v8)['"]\));/gm;
/**
 * A start needs neither most exports of the library nor the code that applies operations, which are a third of its
 * bytes. Each is a bundle of its own, and these modules stand in for them: their functions load it at the first call.
 */
const STAND_INS = {
  'dist/src/index.js': {
    bundle: 'all-exports',
    atOnce: { startCluster: './cluster/start-cluster.js', ClusterError: './errors/errors.js' },
  },
  'dist/src/metadata/apply.js': { bundle: 'apply', importer: 'cluster-host.js' },
};
const STAND_IN = '?stand-in';
/** Without comments. Names and lines stay, so that a stack trace can be read. */
const ONLY_CODE = { compress: false, mangle: false, codegen: { removeWhitespace: false }, sourcemap: true };
const COMMONJS = {
  dynamicImportInCjs: false,
  hoistTransitiveImports: false,
  format: 'cjs',
  exports: 'named',
  entryFileNames: '[name].cjs',
  chunkFileNames: '[name].cjs',
};

/** The build compares and records paths in this form, also on Windows. */
export const withSlashes = (path) => path.replaceAll(sep, '/');

/** Writes one file for each kind of thread, with only the code that it uses. Resolves to the bundled files. */
export async function bundleThreads() {
  const folder = 'dist/threads';
  fs.rmSync(folder, { recursive: true, force: true });
  const modules = new Map();
  for (const entry of [...THREADS, ...ACTORS.map((actor) => `dist/actors/${actor}.js`)]) {
    const bundled = await bundle(entry, { dir: folder, inlineDynamicImports: true }, [...modules.values()]);
    for (const module of bundled.modules) modules.set(module.id, module);
  }
  return [...modules.keys()];
}

/**
 * Writes the library as CommonJS, which Jest can `require` and whose compiled code can be kept, and for each entry an
 * ES module that passes on its exports. The command shares its files. Resolves to the bundled files.
 */
export async function bundleLibrary(entries, command) {
  for (const folder of ['dist/commonjs', 'dist/library']) fs.rmSync(folder, { recursive: true, force: true });
  const inputs = [
    ...[...entries, command].map((path) => [basename(path, '.js'), path in STAND_INS ? path + STAND_IN : path]),
    ...Object.entries(STAND_INS).map(([path, { bundle }]) => [bundle, path]),
  ];
  const library = await bundle(Object.fromEntries(inputs), { dir: 'dist/commonjs' });
  // piscina starts each thread with the file of this name beside its own code.
  await bundle('node_modules/piscina/dist/worker.js', { dir: 'dist/commonjs', entryFileNames: 'worker.js' });
  fs.writeFileSync('dist/commonjs/package.json', '{ "type": "commonjs" }\n');
  const loader = await bundle('dist/src/runtime/load-library.js', { dir: 'dist/library' });
  for (const name of entries.map((path) => basename(path, '.js'))) {
    const { exports } = library.files.find(({ fileName }) => fileName === `${name}.cjs`);
    const lines = [
      "import { createRequire } from 'node:module';",
      "const { loadLibrary } = createRequire(import.meta.url)('./load-library.cjs');",
      `export const { ${exports.join(', ')} } = loadLibrary('${name}');`,
    ];
    fs.writeFileSync(`dist/library/${name}.js`, `${lines.join('\n')}\n`);
  }
  return [...library.modules, ...loader.modules].map(({ id }) => id).filter((id) => !id.endsWith(STAND_IN));
}

/** `parsed`: the modules of earlier bundles, which need not be parsed again. */
async function bundle(input, output, parsed = []) {
  const [{ rollup }, { minifySync }] = await Promise.all([import('@rollup/wasm-node'), import('vite')]);
  const plugin = {
    name: 'conclave',
    resolveId(name, importer) {
      if (Object.hasOwn(INCLUDED, name)) return include(INCLUDED[name], output.dir);
      // The path must keep the name `node_modules`, even if that is a link.
      if (name.startsWith('.')) return orStandIn(resolve(importer, '..', name), importer);
      return importer === undefined ? resolve(name) : false;
    },
    async load(id) {
      if (!id.endsWith(STAND_IN)) return load(id);
      const path = id.slice(0, -STAND_IN.length);
      return writeStandIn(standInOf(path), (await this.load({ id: path })).exports);
    },
    // Modules find other files relative to their own place, which is not that of the bundle.
    resolveImportMeta(property, { moduleId }) {
      const path = JSON.stringify(withSlashes(relative(output.dir, moduleId)));
      return property === 'url' ? `new URL(${path}, require('node:url').pathToFileURL(__filename)).href` : null;
    },
    // A user's state machine is named by a URL, which `require` does not take. See `code-cache.ts` for `module.import`.
    renderDynamicImport: ({ targetModuleId }) =>
      targetModuleId === null ? { left: 'importOutsideBundle(', right: ')' } : null,
    intro: 'const importOutsideBundle = module.import ?? ((name) => import(name));',
    renderChunk(text, { fileName }) {
      const { code, map } = minifySync(fileName, text, ONLY_CODE);
      return { code: inAscii(loadingOnUse(code)), map };
    },
  };
  const treeshake = { moduleSideEffects: 'no-external' };
  const bundled = await rollup({ input, plugins: [plugin], treeshake, cache: { modules: parsed }, logLevel: 'silent' });
  const written = await bundled.write({ ...COMMONJS, ...output, sourcemap: true, sourcemapExcludeSources: true });
  return { modules: bundled.cache.modules, files: written.output };
}

const standInOf = (path) => STAND_INS[withSlashes(relative('.', path))];

const orStandIn = (path, importer) => (standInOf(path)?.importer === basename(importer) ? path + STAND_IN : path);

/** Every export that is not needed `atOnce` must be a function. */
function writeStandIn({ bundle, atOnce = {} }, names) {
  const lines = names.map((name) =>
    name in atOnce
      ? `export { ${name} } from '${atOnce[name]}';`
      : `export function ${name}(...given) { return (loaded ??= require('./${bundle}.cjs')).${name}(...given); }`,
  );
  return ['let loaded;', ...lines].join('\n');
}

/** Puts the licence of the package beside the bundles, and returns the path of its file. */
function include(file, folder) {
  const [name] = file.split('/');
  fs.cpSync(`node_modules/${name}/LICENSE`, `${folder}/${name}.LICENSE`);
  return resolve('node_modules', file);
}

function load(path) {
  const code = fs.readFileSync(path, 'utf8');
  if (path.startsWith(resolve('node_modules'))) return loadIncluded(path, code);
  // The maps of the compiler lead on to the TypeScript, which coverage and stack traces name.
  return fs.existsSync(`${path}.map`) ? { code, map: JSON.parse(fs.readFileSync(`${path}.map`, 'utf8')) } : code;
}

/** Returns an ES module, the only kind that rollup reads. */
function loadIncluded(path, code) {
  // immer would read the environment at each write to an array.
  if (path.endsWith('.mjs')) return code.replaceAll('process.env.NODE_ENV', "'development'");
  if (path.endsWith('package.json')) return `export default { version: '${JSON.parse(code).version}' };`;
  const required = [];
  const body = code.replace(/require\("(\.[^"]*)"\)/g, (_, name) => `required${required.push(name) - 1}`);
  const fileOf = (name) => [name, `${name}.js`, `${name}/index.js`].find((file) => isFile(resolve(path, '..', file)));
  const lines = [
    ...required.map((name, place) => `import required${place} from '${fileOf(name)}';`),
    `const exported = {};\n(function (exports) {${body}\n})(exported);\nexport default exported;`,
  ];
  return { code: lines.join('\n'), syntheticNamedExports: true };
}

function isFile(path) {
  return fs.statSync(path, { throwIfNoEntry: false })?.isFile() === true;
}

function loadingOnUse(code) {
  return code.replace(LOADED_ON_USE, '$1new Proxy({}, { get: (known, name) => (known[name] ??= $2[name]) });');
}

/** A single other character would make V8 keep the whole source with two bytes for each. */
function inAscii(code) {
  return code.replace(/[\u0080-\uffff]/g, (other) => `\\u${other.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
