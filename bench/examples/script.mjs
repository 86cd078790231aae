// The harness in a script: node script.mjs
import { writeFileSync } from 'node:fs';
import { benchmark, drawChart, formatTable } from 'conclave/bench';

const load = {
  name: 'getBroker',
  setup: ({ store }) => store.registerBroker({ id: 1, addr: 'broker-1:9092' }),
  operation: ({ store }) => store.getBroker(1),
};
const result = await benchmark(load, { nodes: [1, 3], clients: [64] });
console.log(formatTable(result));
writeFileSync('reads.svg', drawChart(result));
