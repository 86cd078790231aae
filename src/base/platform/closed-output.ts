/**
 * For programs that print, such as `conclave up | head`. A closed reader is not an error and causes no message. Any
 * other failure to write is reported in one line.
 */
import { oneLine } from '../text/printable.ts';
import { causeOf } from '../errors/system-errors.ts';

/** The exit code that a shell reports for a program ended by SIGPIPE. */
const READER_GONE = 141;

/** Applies to all further output. `program`: the beginning of an error line. */
export function endWithReader(program: string): void {
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    // Older versions of Node report EOF on Windows.
    if (error.code === 'EPIPE' || error.code === 'EOF') process.exit(READER_GONE);
    process.stderr.write(`${program}: cannot write: ${oneLine(causeOf(error))}\n`);
    process.exit(1);
  });
  process.stderr.on('error', () => undefined); // nothing can be reported any more
}
