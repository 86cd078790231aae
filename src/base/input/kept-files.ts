/**
 * The files that the command has read, by the paths under which they were named. A pipe gives its content only once,
 * and a file may change, so later readers in this process take it from here. Programs that use the library keep none.
 */
export const keptFiles = new Map<string, Buffer>();
