/** Command lines of Kafka's own tools, kcat and rpk: each works, or its error says what to write here. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseCommandLine } from '../../src/cli/command-line.ts';
import { describeError } from '../../src/cli/errors.ts';

function complaintOf(line: string): string {
  try {
    parseCommandLine(line.split(' '), { stdout: () => undefined, columns: 80 });
    return '';
  } catch (error) {
    return describeError(error);
  }
}

/** What people type, a command line that works, and the parts of it that the error must name. */
const USAGE_HINTS: readonly (readonly [typed: string, working: string, ...named: string[]])[] = [
  [
    'topic create a -p2 -r 1 -c k=v',
    'topic create a --partitions 2 --replication-factor 1',
    '--partitions',
    '--replication-factor',
    '--config KEY=VALUE',
  ],
  ['topic --list --bootstrap-server=h:1', 'topic list --url h:1', 'without dashes', '--url'],
  ['kafka-topics.sh --describe --topic a', 'topic describe a', 'conclave topic', 'after the verb'],
  ['-b h:1 -C -t a', 'topic consume a', 'conclave topic consume NAME', '--url'],
  ['topic consume a --from-beginning --max-messages 3', 'topic consume a --offset start -n 3', '--offset start', '-n'],
  ['topic consume a -o beginning -e', 'topic consume a --offset beginning -e', '--offset'],
  ['topic consume a --property print.key=true', 'topic consume a -K :', '-K :'],
  ['topic consume a --timeout-ms 5000', 'topic consume a --follow --timeout 5000ms', '--follow --timeout 5000ms'],
  ['topic produce a --property parse.key=true', 'topic produce a -K :', '-K :'],
  ['topic list --format json', 'topic list -o json', '-o json'],
  [
    'topic describe --under-replicated-partitions',
    'partition list --under-replicated',
    'partition list --under-replicated',
  ],
  ['topic add-partitions a --num 2', 'topic alter a --partitions 3', 'topic alter'],
  ['group reset-offsets g --to-earliest --execute', 'group reset-offsets g --to start', '--to start', '--dry-run'],
  [
    'group reset-offsets g --to-datetime x',
    'group reset-offsets g --to @2025-01-31T12:00:00Z',
    '@2025-01-31T12:00:00Z',
  ],
  ['group reset-offsets g --by-duration PT5M', 'group reset-offsets g --to @-5m', '--to @-5m'],
  ['group seek g --to start', 'group reset-offsets g --to start', 'reset-offsets'],
  ['group describe --group g --members', 'group describe g', 'after the verb', 'members'],
  ['partition reassign --reassignment-json-file f --execute', 'partition reassign a:0 1', '--file'],
  ['up config/server.properties', 'up --config config/server.properties', '--config'],
  ['up --override num.partitions=2', 'up --set num.partitions=2', '--set'],
];

const test = suite('usage hints');

for (const [typed, working, ...named] of USAGE_HINTS) {
  test(typed, () => {
    const complaint = complaintOf(typed);
    assert.equal(
      named.filter((part) => !complaint.includes(part)),
      [],
      complaint,
    );
    assert.is(complaintOf(working), '');
  });
}

test("the options of this command and of the user's get no advice", () => {
  assert.not.match(complaintOf('topic produce a -p x'), '. For ');
  assert.not.match(complaintOf('up --config server.properties --strcit'), '. For ');
  assert.not.match(complaintOf('run --strcit -- tool -X'), '. For ');
  assert.not.match(complaintOf('topic consume a -o json --num x'), '. For ');
});

test.run();
