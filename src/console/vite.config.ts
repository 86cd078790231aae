/**
 * Builds the live page: three files with fixed names, which load nothing else, without source maps. The mode `trace`
 * adds the two files of the viewer that is part of each trace.
 */
import { defineConfig } from 'vite';

export default defineConfig(({ mode }) => {
  const [name, input] = mode === 'trace' ? ['trace', 'trace/main.tsx'] : ['page', 'index.html'];
  return {
    root: import.meta.dirname,
    base: './',
    publicDir: 'public',
    build: {
      outDir: '../../dist/page',
      emptyOutDir: name === 'page',
      target: 'es2022',
      modulePreload: { polyfill: false },
      assetsInlineLimit: 0,
      cssCodeSplit: false,
      reportCompressedSize: false,
      rolldownOptions: {
        // On a busy machine, every build would warn of its slow plugins.
        checks: { bundlerTimings: false },
        input: `${import.meta.dirname}/${input}`,
        output: { entryFileNames: `${name}.js`, assetFileNames: `${name}.[ext]`, codeSplitting: false },
      },
    },
  };
});
