/**
 * The statements of a failed test's report, each with its check. The clients go on while a report is made, so a number
 * must lie between what had surely happened when the report began, and what may have happened when it ended.
 */
import { at, beside, DRILL, isPast, NO_RESPONSE, TEST, type Act, type Entry, type Interval } from './ledger.ts';
import { TRANSACTIONAL_ID } from './service.ts';
import { isWithin, parseCount, type Rule } from './statements.ts';
import type { Said, WatchedTest } from './watched-test.ts';

/** Threads round their clocks. */
const CLOCK_MS = 25;
const TIME = '([\\d,]+) ms';
const WHO = '(?:client )?(the test|the drill|\\w+)';
const MESSAGES = '(\\d+) messages?';
const PARTITIONS = 'partitions? ([\\d, ]+)(?: and \\d+ more)? of topic (\\w+)';
const NAMES = '(\\w+(?:, (?!and )\\w+(?=[,.]|$)(?<!lag))*)';

/** The ledger as the report can have seen it. */
class View {
  readonly test: WatchedTest;
  readonly said: Said;
  readonly fault: string | undefined;
  /** That of the present line. */
  subject = '';
  client = '';
  group = '';

  constructor(test: WatchedTest, said: Said, fault: string | undefined) {
    this.fault = fault;
    this.test = test;
    this.said = said;
  }

  /** The acts that have surely taken effect, and those that may have. */
  bounds(name: string, fits: (act: Act) => boolean = () => true, since = this.test.beginning.began): [Act[], Act[]] {
    const acts = this.test.ledger.all(name).filter((act) => act.ended >= since && fits(act));
    const sure = acts.filter(({ began, ended }) => began >= since && ended < this.said.began - CLOCK_MS);
    return [sure, acts.filter(({ began }) => began <= this.said.ended)];
  }

  /** The writes to a topic that have this state. The service has no transaction that it commits. */
  writes(topic: string, state: 'readable' | 'open' | 'aborted' | 'any'): [Act[], Act[]] {
    const { ledger } = this.test;
    const stateOf = ({ client, ended }: Act) => {
      if (client === TEST || ledger.all('addPartitionsToTxn').length === 0) return 'readable';
      return ledger.all('endTxn').some(({ began }) => began >= ended) ? 'aborted' : 'open';
    };
    const fits = (act: Act) => act.topics.includes(topic) && [stateOf(act), 'any'].includes(state);
    const [sure, possible] = this.bounds('produce', fits);
    const lasts = (entry: Entry) =>
      ledger.stored.length === 0 || ledger.stored.some((each) => at(entry)(each) && each.value === entry.value);
    // A write without a response may have been stored.
    return [
      sure.filter(({ error, entries }) => error === null && entries.every(lasts)),
      possible.filter(({ error }) => error === null || error === NO_RESPONSE),
    ];
  }

  messages(topic = this.subject, state: Parameters<View['writes']>[1] = 'readable'): [Entry[], Entry[]] {
    const [sure, possible] = this.writes(topic, state);
    const known = possible.flatMap(({ error, entries }) => (error === null ? entries : []));
    const isUnanswered = ({ value }: Entry) =>
      possible.some(({ error, entries }) => error !== null && entries[0]?.value === value);
    const unanswered = this.test.ledger.in(topic).filter((each) => isUnanswered(each) && !known.some(at(each)));
    // A message that a leader has lost may be written again at the same offset.
    const lasting = sure.flatMap(({ entries }) => entries).filter((each, _, all) => all.find(at(each)) === each);
    return [lasting, [...known, ...unanswered]];
  }

  isTime(text: string, { began, ended }: Interval): boolean {
    const { beginning } = this.test;
    return isWithin(text, began - beginning.ended - CLOCK_MS, ended - beginning.began + CLOCK_MS);
  }

  /** It is the time of one of the acts, and none has surely come later. */
  isLast(text: string, [sure, possible]: [Act[], Act[]]): boolean {
    const isNotLater = ({ began }: Act) => this.isTime(text, { began, ended: Infinity });
    return possible.some((act) => this.isTime(text, act)) && sure.every(isNotLater);
  }

  /** The lowest and the highest offset of each partition that the report can have seen. A commit may also rewind. */
  offsets(group: string): Entry[][] {
    const [sure, possible] = this.bounds('offsetCommit', (act) => act.group === group, 0);
    const confirmed = sure.filter(({ error }) => error === null).flatMap((act) => act.entries);
    // A coordinator may die between storing a commit and its response.
    const all = possible.filter(({ error }) => error === null || error === NO_RESPONSE).flatMap((act) => act.entries);
    const lastConfirmed = (entry: Entry) => confirmed.findLast(beside(entry));
    const ascending = all
      .filter((entry, index) => index >= all.indexOf(lastConfirmed(entry) ?? entry))
      .sort((one, other) => one.offset - other.offset);
    return [
      ascending.filter((entry) => lastConfirmed(entry) !== undefined && ascending.find(beside(entry)) === entry),
      ascending.filter((entry) => ascending.findLast(beside(entry)) === entry),
    ];
  }
}

function fitsCount(text: string, [sure, possible]: readonly (readonly unknown[])[]): boolean {
  return isWithin(text, sure?.length ?? 0, possible?.length ?? 0);
}

/** What has been done to the test: the causes that its mistake justifies, or the fault of its drill. */
export interface Planted {
  readonly causes?: RegExp;
  readonly fault?: string;
}

export function reportRules(test: WatchedTest, said: Said, { causes, fault }: Planted): Rule[] {
  const view = new View(test, said, fault);
  return [
    ['Conclave: what the brokers saw during this test', () => true],
    ['Cause:? +(?=(\\S.*))', (cause) => causes?.test(cause) === true],
    // A slow machine has that too, and it claims nothing about the clients.
    ['(?:Written:? +nothing|no delivery) is on record, but the record is incomplete', () => true],
    ['Written:? +nothing', () => view.bounds('produce', ({ error }) => error === null)[0].length === 0],
    ['Written|Read|Client|Refused|Strict|Group|\\(and \\d+ more\\)', () => true],
    ...waitRules(view),
    ...writeRules(view),
    ...deliveryRules(view),
    ...clientRules(view),
    ...groupRules(view),
    ...faultRules(view),
  ];
}

function waitRules(view: View): Rule[] {
  const { wait, ledger } = view.test;
  const isShort = (topic: string) => topic === wait?.subject && view.messages(topic)[0].length < (wait.atLeast ?? 0);
  const looks = (topic: string, count: number, time: string) =>
    ledger.all('messages').some((act) => act.topics[0] === topic && act.got.length === count && view.isTime(time, act));
  return [
    [
      `Waited +for ${MESSAGES} in topic (\\w+)`,
      (count, topic) => wait?.subject === topic && wait.atLeast === Number(count),
    ],
    ['Waited +for the commits of group (\\w+)', (group) => wait?.subject === group && wait.atLeast === null],
    [`timed out at ${TIME}`, (time) => wait !== null && view.isTime(time, wait)],
    [
      `the wait timed out before ${WHO} wrote to topic (\\w+), at ${TIME}`,
      (client, topic, time) => {
        const [, writes] = view.writes(topic, 'any');
        const isAfter = wait !== null && topic === wait.subject && writes.every(({ ended }) => ended >= wait.began);
        return isAfter && writes.some((act) => act.client === client && view.isTime(time, act));
      },
    ],
    [
      `topic (\\w+) has ${MESSAGES} of a transaction that is not committed`,
      (topic, count) => isShort(topic) && fitsCount(count, view.messages(topic, 'open')),
    ],
    [
      `group "(\\w+)" does not exist(?: \\(existing groups: ${NAMES}\\))?`,
      (group, others) => {
        const sure = view.bounds('syncGroup')[0].map((act) => String(act.group));
        const possible = view.bounds('joinGroup')[1].map((act) => String(act.group));
        return !sure.includes(group) && isList(others, sure, possible);
      },
    ],
    [`(\\w+): the test looked at ${TIME} without waiting, and got no message`, (topic, time) => looks(topic, 0, time)],
    [`(\\w+): the test got ${MESSAGES} at ${TIME}`, (topic, count, time) => looks(topic, Number(count), time)],
  ];
}

function isList(text: string, sure: readonly string[], possible: readonly string[]): boolean {
  const names = text.split(', ').filter(Boolean);
  return sure.every((name) => names.includes(name)) && names.every((name) => possible.includes(name));
}

function writeRules(view: View): Rule[] {
  const partitionsOf = (entries: Entry[]) => [...new Set(entries.map(({ partition }) => partition))];
  return [
    [`(\\w+): ${MESSAGES}`, (topic, count) => fitsCount(count, view.messages((view.subject = topic)))],
    [
      'at offsets? (\\d+)(?: to (\\d+))?(?: of partition (\\d+))?',
      (first, last, partition) => {
        const [sure, possible] = view.messages();
        const ends = [first, last || first].map((offset) => {
          return { topic: view.subject, partition: Number(partition), offset: Number(offset) };
        });
        const isInside = (entry: Entry) =>
          entry.partition === Number(partition) && isWithin(`${entry.offset}`, Number(first), Number(last || first));
        return ends.every((end) => possible.some(at(end))) && sure.every(isInside);
      },
    ],
    ['in (\\d+) partitions', (count) => fitsCount(count, view.messages().map(partitionsOf))],
    ['(\\d+) aborted', (count) => fitsCount(count, view.messages(view.subject, 'aborted'))],
    [
      `(\\d+) in (?:the open transaction of ${TRANSACTIONAL_ID}|open transactions)`,
      (count) => fitsCount(count, view.messages(view.subject, 'open')),
    ],
    [
      `(?:by |(?=the test))${WHO} (?:at|until) ${TIME}`,
      (client, time) => {
        const [sure, possible] = view.writes(view.subject, 'any');
        if (client === DRILL) return possible.some((act) => act.client === DRILL);
        return (
          [...sure].every((act) => act.client === client) &&
          view.isLast(time, [sure, possible.filter((act) => act.client === client)])
        );
      },
    ],
  ];
}

function deliveryRules(view: View): Rule[] {
  const carries = ({ got }: Act) => view.messages()[1].some((message) => got.some(at(message)));
  const isAnyPast =
    (offsets: Entry[] = []) =>
    (message: Entry) =>
      offsets.some((offset) => isPast(offset, message));
  return [
    ['delivered to no client', () => view.bounds('fetch', carries)[0].length === 0],
    [
      `(?:delivered )?(at least )?(?:(\\d+) )?to ${WHO} (?:at|until) ${TIME}`,
      (least, count, client, time) => {
        const fetches = view.bounds('fetch', (act) => act.client === client && carries(act));
        const [sure, possible] = view.messages();
        const gotIn = (acts: Act[]) => possible.filter((message) => acts.some(({ got }) => got.some(at(message))));
        const isCounted =
          count === ''
            ? gotIn(fetches[1]).length >= sure.length
            : fitsCount(count, [least ? [] : gotIn(fetches[0]), gotIn(fetches[1])]);
        return isCounted && view.isLast(time, fetches);
      },
    ],
    [
      `(committed|committed in part|not committed) by group (\\w+)(?: at ${TIME})?`,
      (share, group, time) => {
        const [sure, possible] = view.messages();
        const [fewest, most] = view.offsets(group);
        if (share === 'not committed') return !sure.some(isAnyPast(fewest));
        const isPart = possible.some(isAnyPast(most)) && !possible.every(isAnyPast(fewest));
        const [, commits] = view.bounds('offsetCommit', (act) => act.group === group && act.error === null);
        const isTimely = time === '' || commits.some((act) => view.isTime(time, act));
        return isTimely && (share === 'committed' ? sure.every(isAnyPast(most)) : isPart);
      },
    ],
  ];
}

function clientRules(view: View): Rule[] {
  const { ledger, cluster } = view.test;
  const own = (name: string, since?: number) => view.bounds(name, ({ client }) => client === view.client, since);
  const topicsOf = (acts: Act[]) => acts.flatMap(({ topics }) => topics);
  const refusals = (api: string, subject: string, client: string, error: string) =>
    view.bounds(`${api.charAt(0).toLowerCase()}${api.slice(1)}`, (act) => {
      const isAbout = subject === '' || subject === act.group || act.topics.includes(subject);
      return isAbout && act.client === client && act.error === error;
    });
  return [
    [
      'none was connected to (\\S+) or another broker',
      (address) => cluster.bootstrapServers.includes(address) && view.bounds('connect')[0].length === 0,
    ],
    [
      '(\\w+)(?: for (?:topic|group) (\\w+))? of client (\\w+) was refused with (\\w+)(?: \\((\\d+) times(?:, in \\d partitions)?\\))?(?:: (?:(?!\\. [A-Z]\\w+:).)*)?',
      (...[api = '', subject = '', client = '', error = '', count = '']) => {
        const [sure, possible] = refusals(api, subject, client, error);
        const partitions = possible.reduce((sum, { entries }) => sum + Math.max(1, entries.length), 0);
        return isWithin(count || '1', sure.length, partitions);
      },
    ],
    [
      'client (\\w+) asked for topic (\\w+) while that did not exist, and got (\\w+)',
      (client, topic, error) => refusals('Metadata', topic, client, error)[1].length > 0,
    ],
    [
      'client (\\w+) asked only once for the new topic (\\w+), which Apache Kafka reports as unavailable while it creates it; create the topic first\\. Refused by the strict rule topic-being-created; to accept it, pass --no-strict or set strict to false',
      (client, topic) => refusals('Metadata', topic, client, 'UNKNOWN_TOPIC_OR_PARTITION')[1].length === 1,
    ],
    [
      `client (\\w+) has not fetched ${PARTITIONS} (?:during this test|since ${TIME}), so it may be paused or busy`,
      (client, numbers, topic, time) => {
        const asksFor = (entry: Entry) => entry.topic === topic && numbers.split(', ').includes(`${entry.partition}`);
        const [sure] = view.bounds('fetch', (act) => act.client === client && act.entries.some(asksFor));
        return sure.every(({ began }) => time !== '' && view.isTime(time, { began, ended: Infinity }));
      },
    ],
    ['client (\\w+)', (client) => ledger.all('connect', { client: (view.client = client) }).length > 0],
    [
      `has asked for the messages of ${NAMES}`,
      (topics) =>
        isList(topics, topicsOf(own('fetch')[0].filter(({ got }) => got.length > 0)), topicsOf(own('fetch', 0)[1])),
    ],
    ['has neither fetched nor written a message', () => [...own('fetch')[0], ...own('produce')[0]].length === 0],
    [
      `disconnected at ${TIME}`,
      (time) => {
        // The brokers may notice that at any later time.
        const isGone = own('disconnect', 0)[1].some(({ began }) =>
          view.isTime(time, { began, ended: view.said.ended }),
        );
        return (
          isGone &&
          [...own('fetch')[0], ...own('produce')[0]].every(({ began }) => view.isTime(time, { began, ended: Infinity }))
        );
      },
    ],
    [
      `began to read topic (\\w+) at its end, at ${TIME}, and so after messages of this test; to receive them, wait for the consumers before sending, or read from the beginning`,
      (topic, time) => {
        const positions = own('fetch')[1].flatMap(({ entries }) => entries);
        const isSkipped = (message: Entry) => isPast(positions.find(beside(message)), message);
        return view.messages(topic)[1].some(isSkipped) && own('fetch')[1].some((act) => view.isTime(time, act));
      },
    ],
  ];
}

function faultRules({ fault, test: { ledger } }: View): Rule[] {
  const struck = (client: string, topic: string, error: string) =>
    ledger.all('produce', { client, error }).some(({ topics }) => topics.includes(topic));
  return [
    [
      'the connection of client (\\w+) was closed: a fault has closed it',
      (client) => fault === 'ack-lost' && ledger.all('produce', { client, error: NO_RESPONSE }).length > 0,
    ],
    [
      'Fault +Produce requests of client "(\\w+)" for topic "(\\w+)" get the error (\\w+) \\(.*\\)',
      (client, topic, error) => fault === 'outage' && struck(client, topic, error),
    ],
    [
      `Offline:? +no broker leads ${PARTITIONS}: the (?:only replica is on broker \\d|replicas are on brokers [\\d, ]+ \\(.*?\\))`,
      () => fault === 'leader-lost',
    ],
    ['Fault +GET requests to the schema registry for "\\S+" get the error 503', () => fault === 'registry-outage'],
    [
      'Fault +(?:broker \\d (?:was killed|is stopped)|the link between brokers 1 and 2 is cut)',
      () => fault === 'leader-lost',
    ],
    [
      'Fault +\\w+(?:, \\w+)* requests (?:of client "\\w+" to broker \\d )?for group .*',
      () => fault === 'coordinator-moved',
    ],
  ];
}

function groupRules(view: View): Rule[] {
  const own = (name: string) => view.bounds(name, ({ group }) => group === view.group, 0);
  const clientsOf = (acts: Act[]) => new Set(acts.map(({ client }) => client)).size;
  const lagOf = (offsets: Entry[] = [], bound: 0 | 1) =>
    view
      .messages('orders')
      [bound].filter((message) => offsets.some((each) => beside(message)(each) && !isPast(each, message)));
  return [
    [
      '(\\w+): (\\w+), (\\d+) members?',
      (group, state, members) => {
        view.group = group;
        const evicted = Number(view.fault === 'evicted');
        const least = clientsOf(own('syncGroup')[0]) - clientsOf(own('leaveGroup')[1]) - evicted;
        const most = clientsOf(own('joinGroup')[1]) - clientsOf(own('leaveGroup')[0].filter(({ error }) => !error));
        const isSettled = state === 'Empty' || state === 'Stable';
        const mayRebalance = own('joinGroup')[1].length > 1 || own('syncGroup')[0].length === 0;
        return (
          isWithin(members, least, most) && (state === 'Empty') === (members === '0') && (isSettled || mayRebalance)
        );
      },
    ],
    [`subscribes to ${NAMES}`, (topics) => topics === view.test.service?.input],
    [
      'lag (\\d+)',
      (lag) => {
        const [fewest, most = []] = view.offsets(view.group);
        const unsure = most.map((entry) => fewest?.find(beside(entry)) ?? { ...entry, offset: 0 });
        const sure = most.filter((entry) => fewest?.some(beside(entry)));
        return (
          most.length > 0 && parseCount(lag) >= lagOf(sure, 0).length && parseCount(lag) <= lagOf(unsure, 1).length
        );
      },
    ],
  ];
}
