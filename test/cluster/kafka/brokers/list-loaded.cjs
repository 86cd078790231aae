/**
 * Starts a cluster and sends one message. Each thread then prints a line of JSON with what it has loaded. The file must
 * also be preloaded with `--require`, which the threads inherit.
 */
/* oxlint-disable typescript/no-require-imports -- `--require` loads it as CommonJS */
const fs = require('node:fs');
const { pathToFileURL } = require('node:url');
const { getEnvironmentData, isMainThread, setEnvironmentData } = require('node:worker_threads');

/** The host, two Raft nodes, their stores, their link and a broker. */
const THREADS = 7;
const POLL_MS = 10;

/** How many threads have printed. A `BroadcastChannel` would make Node load its HTTP client. */
if (isMainThread) setEnvironmentData('printed', new Int32Array(new SharedArrayBuffer(4)));
const printed = getEnvironmentData('printed');

const publicModules = () =>
  process.moduleLoadList.flatMap((line) => /^NativeModule ((?!internal\/|_).*)/.exec(line)?.[1] ?? []);
const preloaded = new Set(publicModules());

// Bundles are read with `openSync`, and are not in `require.cache`.
const opened = new Set();
const { openSync } = fs;
fs.openSync = (path, ...rest) => {
  if (String(path).endsWith('.cjs')) opened.add(path);
  return openSync(path, ...rest);
};

function printLoaded() {
  const modules = publicModules().filter((name) => !preloaded.has(name));
  fs.writeSync(1, `${JSON.stringify({ modules, files: [...opened, ...Object.keys(require.cache)] })}\n`);
  Atomics.add(printed, 0, 1);
}

function whenPrinted(threads, work) {
  if (Atomics.load(printed, 0) >= threads) work();
  else setTimeout(whenPrinted, POLL_MS, threads, work);
}

async function sendOneMessage() {
  const { startCluster } = await import(pathToFileURL(process.argv[2]).href);
  const cluster = await startCluster({ nodes: 2, brokers: 1 });
  await cluster.topic('orders').send('tea');
  printLoaded();
  whenPrinted(THREADS, () => process.exit());
}

if (isMainThread) void sendOneMessage();
else whenPrinted(1, printLoaded);
