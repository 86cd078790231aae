/** A defined state machine, in the form in which a compiler writes a default export to CommonJS. */
/* oxlint-disable typescript/no-require-imports -- Jest loads it as CommonJS */
const { defineStateMachine } = require('conclave/state-machine');

exports.default = defineStateMachine({
  name: 'diary',
  state: () => ({ entries: [] }),
  commands: {
    add({ entries }, entry) {
      if (entry === undefined) throw new Error('an entry is needed');
      entries.push(entry);
      return entries;
    },
  },
});
