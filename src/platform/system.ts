/**
 * Which operating system this is. Only `src/platform` asks: the other folders call its functions, which do the same
 * job on every system.
 */

export const onWindows: boolean = process.platform === 'win32';

export const onLinux: boolean = process.platform === 'linux';

/** Windows can only end a process at once. And its console gives a Ctrl-C to all its processes by itself. */
export const hasSignals: boolean = !onWindows;
