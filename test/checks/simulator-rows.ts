/** The rows for the simulator's named checks. Each shows a failure under exactly that name. */
import * as assert from 'uvu/assert';
import { claimTerm, createHistory } from '../../src/simulation/checks/history.ts';
import { describeFailure, type Check } from '../../src/simulation/checks/violation.ts';
import { Ledger } from '../../src/simulation/replication/ledger.ts';
import { searchDefect } from '../simulation/defective-core.ts';
import type { DetectorName, SeededDefect } from '../simulation/seeded-defect.ts';
import { SEEDED_DEFECTS } from '../simulation/seeded-defects.ts';
import { resultsInTable } from '../simulation/seeded-table.ts';
import { checkDamaged, type Damage } from './damaged-metadata.ts';
import { shownBy, type Row } from './rows.ts';

type Failure = (check: string) => void | Promise<void>;

/** The other detectors have checks of their own, some of them under the same names. */
const SIMULATORS: readonly DetectorName[] = [
  'simulation',
  'control plane',
  'brokers',
  'share groups',
  'helpers',
  'offsets',
];
const RESULTS = resultsInTable();

/** Refers to `seeded-defects.txt`, for which the gate `defects` verifies that each check finds a defect. */
const knownBug: Failure = (check) => {
  const found = SEEDED_DEFECTS.filter((_, at) => RESULTS[at]?.check === check);
  assert.ok(
    found.some(({ detector = 'simulation' }) => SIMULATORS.includes(detector)),
    `no planted defect is found by "${check}"`,
  );
};

/** Simulates a copy of the code with this defect. The `seed` is tried first, to save the search. */
function planted({ seed, ...defect }: Omit<SeededDefect, 'row' | 'name'> & { seed?: number }): Failure {
  return async (check) => assert.is((await searchDefect({ row: 0, name: check, ...defect }, seed))?.check, check);
}

/** Calls a check directly with facts that violate it. */
function violatedBy(violate: () => void): Failure {
  return (check) => assert.throws(violate, (error: unknown) => describeFailure(error).check === check);
}

function damaged(damage: Damage): Failure {
  return (check) => {
    checkDamaged({});
    return violatedBy(() => checkDamaged(damage))(check);
  };
}

function userMachine(title: string, file = 'simulation/testing'): Failure {
  return (check) => shownBy(file, title, `'${check}'`)();
}

const MESSAGE_AGE = {
  detector: 'helpers',
  file: 'kafka/broker/log/partition-log',
  text: 'messageAgedMs(this.ages, offset, this.epochAt(offset) ?? Infinity)',
} as const;
const APPEND = 'appendToLog(state, { firstIndex: lastLogIndex(state.log) + 1, term: state.term, count, data });';
const LEADERSHIP = { detector: 'brokers', file: 'kafka/broker/replication/leadership' } as const;

const FAILURES: Record<Check, Failure> = {
  'election safety': violatedBy(() => {
    const history = createHistory();
    for (const id of [1, 2]) claimTerm(history, 1, { id, incarnation: String(id) });
  }),
  'election quorum': knownBug,
  'one vote a term': knownBug,
  'leader append-only': planted({
    file: 'consensus/raft/leader',
    text: 'term: state.term, count, data',
    replacement: 'term: state.term + 1, count, data',
  }),
  'leader completeness': knownBug,
  'log matching': knownBug,
  'state machine safety': knownBug,
  'committed on a quorum': knownBug,
  'committed in the term': knownBug,
  'committed entry lost': knownBug,
  'persist before send': knownBug,
  monotone: knownBug,
  'order of indexes': knownBug,
  'true acknowledgements': knownBug,
  'removed leader': knownBug,
  'one membership change': knownBug,
  'configuration of the log': knownBug,
  recovery: knownBug,
  'linearizable read': knownBug,
  'exactly once': planted({ file: 'consensus/raft/leader', text: APPEND, replacement: APPEND + APPEND }),
  // This checks the simulator's own records: its clients take their acknowledgements from the committed history.
  'acknowledged is committed': planted({
    file: 'simulation/clients',
    text: 'clients.acknowledged.add(proposal);',
    replacement: 'clients.acknowledged.add(-proposal);',
  }),
  'honest answer': knownBug,
  'result reaches its client': knownBug,
  quiescence: knownBug,
  'bounded delay': knownBug,
  'read sees deferred write': knownBug,
  'equal answers': userMachine('state that is missing from the snapshot'),
  'equal states': userMachine('data outside the replicated state'),
  'snapshot and tail equal full replay': userMachine('a state machine that throws'),
  'leader in the ISR': knownBug,
  'ISR of the replicas': damaged({ partition: { isr: [1, 2] } }),
  'offline replicas of the replicas': damaged({ partition: { offlineReplicas: [2] } }),
  'replicas on fenced brokers are offline': damaged({ broker: { status: 'dead' } }),
  'reassigned replicas of the replicas': damaged({ partition: { addingReplicas: [2], removingReplicas: [] } }),
  'leader epoch only grows': damaged({ partition: { leader: 0 } }),
  'partition epoch grows with each change': knownBug,
  'broker epoch only grows': damaged({ broker: { brokerEpoch: -1 } }),
  'replicas are registered brokers': damaged({ partition: { replicas: [1, 2] } }),
  'partition count of the topic': damaged({ topic: { numPartitions: 2 } }),
  'topic and partitions agree': damaged({ partition: { topic: 'other' } }),
  'broker is found by its id': damaged({ broker: { id: 2 } }),
  'indexes fit the image': knownBug,
  'groups are sound': knownBug,
  'generation only grows': knownBug,
  'fenced member commits nothing': knownBug,
  'version only grows': damaged({ image: { version: 0 } }),
  'sessions of brokers': knownBug,
  'one writer a leader epoch': violatedBy(() => {
    const ledger = new Ledger('orders-0');
    for (const instanceId of [1, 2]) ledger.noteWriter(0, instanceId);
  }),
  'epochs of a log only grow': planted({
    ...LEADERSHIP,
    text: 'placeBatch(batch, baseOffset, this.epoch);',
    replacement: 'placeBatch(batch, baseOffset, 0);',
    seed: 7,
  }),
  'committed by enough replicas': knownBug,
  'committed message stays': knownBug,
  'equal logs below the high watermark': knownBug,
  'acknowledged message is committed': planted({
    ...LEADERSHIP,
    text: 'return { baseOffset, lastOffset:',
    replacement: 'return { baseOffset: baseOffset + 1, lastOffset:',
  }),
  'read message stays': planted({
    detector: 'brokers',
    file: 'kafka/broker/apis/shared/partition-reads',
    text: 'fetchOffset > log.endOffset ?',
    replacement: 'fetchOffset >= log.endOffset ?',
  }),
  'end never goes back': planted({
    ...LEADERSHIP,
    text: 'return this.#highWatermark >= this.startOffset;',
    replacement: 'return true;',
    seed: 7,
  }),
  'batches once and in order': knownBug,
  'transactions are whole': knownBug,
  'outcome is committed before it is read': knownBug,
  'last message of a key stays': knownBug,
  'deleted key stays deleted': planted({
    detector: 'brokers',
    file: 'kafka/broker/log/compaction',
    text: 'this.#latest.set(name, offset);',
    replacement: '',
    seed: 10,
  }),
  'no log outlives its topic': knownBug,
  'healthy follower stays in sync': knownBug,
  'high watermark survives a restart': knownBug,
  'consumer keeps its position': knownBug,
  'deleted on all replicas': knownBug,
  'correlation id of one incarnation': knownBug,
  'liveness of brokers': knownBug,
  'fetched offset is current': knownBug,
  'one holder of a message': knownBug,
  'accepted message stays accepted': knownBug,
  'shared message is not lost': knownBug,
  'later message is young': planted({ ...MESSAGE_AGE, replacement: 'messageAgedMs(this.ages, 0, 0)' }),
  'earlier message is aged': planted({ ...MESSAGE_AGE, replacement: '0' }),
  'helpers take only what they may': planted({
    detector: 'helpers',
    file: 'kafka/broker/log/retention',
    text: 'log.agedMs(segment.endOffset - 1)',
    replacement: '10 * log.agedMs(segment.endOffset - 1)',
  }),
  'cleared message is gone': planted({
    detector: 'helpers',
    file: 'kafka/broker/control/controlled-broker',
    text: 'this.broker.cleared.clear(cleared)',
    replacement: 'true',
    seed: 3,
  }),
  'liveness of a majority': knownBug,
  liveness: knownBug,
  'equal query results': userMachine('state that only a query reads', 'simulation/user-checks'),
  upgrade: userMachine('a migrate that throws', 'definitions/simulated-upgrades'),
  'unexpected error': userMachine('a TypeError in only some calls', 'definitions/simulate'),
  'declared result': userMachine('a result whose JSON does not match', 'definitions/simulate'),
  'stuck timer': userMachine('a stuck timer fails the run', 'definitions/timers/simulated-timers'),
  assertion: knownBug,
  'invariant: a counter ends at 30': userMachine('an invariant that breaks is named'),
};

export const CHECKS: Row = Object.fromEntries(
  Object.entries(FAILURES).map(([check, fails]) => [check, () => fails(check)]),
);
