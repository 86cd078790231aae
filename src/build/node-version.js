/** This file and those that import it are JavaScript, so that a Node without TypeScript can read them. */
if (Number.parseInt(process.versions.node, 10) < 26) {
  process.stderr.write(`The build needs Node 26 or later, but this is Node ${process.versions.node}.\n`);
  process.exit(1);
}
