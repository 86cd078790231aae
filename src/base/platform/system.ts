/**
 * Which operating system this is. Only `src/base/platform` asks: the other folders call its functions, which do the
 * same job on every system.
 */

export const onWindows: boolean = process.platform === 'win32';

export const onLinux: boolean = process.platform === 'linux';

/**
 * False on Windows, which can only end a process at once, and whose console itself sends Ctrl-C to all its processes.
 */
export const hasSignals: boolean = !onWindows;
