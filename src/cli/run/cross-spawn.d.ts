/** The package has no types of its own. Its function takes the arguments of Node's. */
declare module 'cross-spawn' {
  export { spawn as default } from 'node:child_process';
}
