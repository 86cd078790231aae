/**
 * For programs that print, such as `conclave up | head`. A closed reader is not an error and causes no message. Any
 * other failure to write is reported in one line.
 */
import { oneLine } from '../text/printable.ts';
import { causeOf } from '../errors/system-errors.ts';

/** The exit code that a shell reports for a program ended by SIGPIPE. */
const READER_GONE = 141;

/** Applies to all further output. `program`: the beginning of an error line. `cleanUp` runs before the exit. */
export function endWithReader(program: string, cleanUp = (): Promise<void> => Promise.resolve()): void {
  process.stdout.once('error', (error: NodeJS.ErrnoException) => {
    const isReaderGone = error.code === 'EPIPE' || error.code === 'EOF';
    if (!isReaderGone) process.stderr.write(`${program}: cannot write: ${oneLine(causeOf(error))}\n`);
    void cleanUp().then(() => process.exit(isReaderGone ? READER_GONE : 1));
  });
  process.stdout.on('error', () => undefined); // the clean-up may print more
  process.stderr.on('error', () => undefined); // nothing can be reported any more
}
