/**
 * A thread preloads this under a debugger. A debugger that follows threads stops at the first line of each main module,
 * so this loads that module as an ordinary one.
 */
const Module = process.getBuiltinModule('node:module');

// Node runs the modules of these flags only together with a main module.
const needsMain = /--(import|loader|experimental-loader)\b/.test(
  [...process.execArgv, process.env['NODE_OPTIONS']].join(' '),
);
if (!needsMain) Object.assign(Module, { runMain: (path: string): unknown => Module.createRequire(path)(path) });
