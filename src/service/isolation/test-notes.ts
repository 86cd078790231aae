/** What a launcher tells its user about the step between two tests. Advice is given once for a cluster. */
import type { ClientInfo, Cluster } from '../../index.ts';
import { printable } from '../../base/text/printable.ts';
import { NODE_EACH_TEST_HOOK } from './set-up-faults.ts';

interface BrokenClientKind {
  is(client: ClientInfo): boolean;
  /** Continues a sentence that begins with the client. */
  readonly outcome: string;
}

/** The kinds of clients that do not survive a reset. A client is reported under the first kind that matches. */
const BROKEN_CLIENT_KINDS: readonly BrokenClientKind[] = [
  {
    is: ({ roles, software }) => software?.name === 'kgo' && roles.length > 0,
    outcome: 'uses franz-go, which stops working when a reset replaces its topics',
  },
  {
    is: ({ roles }) => roles.includes('transactional'),
    outcome: 'has a transactional id, which a reset deletes, so its next transaction fails',
  },
  {
    is: ({ roles }) => roles.includes('consumer') && !roles.includes('member'),
    outcome: 'reads without a group, so it can miss messages when a reset begins the offsets again',
  },
];

export class TestNotes {
  #hasNamedCasualty = false;
  #hasNamedBusy = false;

  /** `clearOption`: how the user chooses `clear()` in the launcher. */
  async afterReset(cluster: Cluster, clearOption: string): Promise<string[]> {
    if (this.#hasNamedCasualty) return [];
    const sentences = (await cluster.clients()).flatMap((client) => {
      const casualty = BROKEN_CLIENT_KINDS.find((each) => each.is(client));
      return casualty === undefined ? [] : `The client ${JSON.stringify(client.clientId ?? '')} ${casualty.outcome}.`;
    });
    if (sentences.length === 0) return [];
    this.#hasNamedCasualty = true;
    const advice = `To keep clients working from test to test, set ${clearOption}.`;
    return [`Conclave resets the cluster before each test. ${printable(sentences.join(' '))} ${advice}`];
  }

  /** For a clear that has waited for commits. Each miss is noted, since the user has asked for an exact wait. */
  afterCommits(busy: readonly string[]): string[] {
    if (busy.length === 0) return [];
    const problem = `Conclave timed out waiting for commits, and cleared the cluster: ${printable(busy.join('; '))}.`;
    return [`${problem} Results of that work may reach the next test.`];
  }

  afterClear(busy: readonly string[], waitedMs: number, clearOption: string): string[] {
    if (busy.length === 0) return [];
    const problem = `Conclave cleared the cluster after waiting ${waitedMs} ms for work in flight: ${printable(busy.join('; '))}.`;
    if (this.#hasNamedBusy) return [problem];
    this.#hasNamedBusy = true;
    const advice = 'Results of that work may reach the next test, so let each test wait until its service is idle.';
    const [kept, quiet] = optionNames(clearOption);
    return [
      `${problem} ${advice} Name topics of heartbeats or metrics in the option ${kept}; ${quiet} sets the quiet time.`,
    ];
  }
}

/** Where the user prepares each test. The launcher shows in how it spells the option that selects a clear. */
export function eachTestHook(clearOption: string): string {
  if (clearOption.includes('between_tests')) return 'a fixture with the scope "function", which runs before each test';
  if (clearOption.includes('BetweenTests')) return 'each test, after BeginTest';
  return clearOption.includes('@ConclaveTest')
    ? 'a @BeforeEach method, or a @BeforeMethod in TestNG'
    : NODE_EACH_TEST_HOOK;
}

/** Spells the two option names in the same style as the launcher's option that selects a clear. */
export function optionNames(clearOption: string): readonly [kept: string, quiet: string] {
  if (clearOption.includes('between_tests')) return ['kept_topics', 'quiet_ms'];
  return clearOption.includes('BetweenTests') ? ['KeptTopics', 'QuietMs'] : ['keptTopics', 'quietMs'];
}
