/**
 * Changes the members of the cluster, one step at a time, from the host. It asks the leader for the next step towards
 * the goal "this member, and only this one, votes under its id". A member that lost its log first becomes a learner.
 * Only when it has caught up is the old voter removed, and only after that is committed is the new one promoted (thesis
 * 4; KIP-853 for (id, incarnation)).
 */
import { includesMember, sameMember } from '../../consensus/raft/configuration.ts';
import { defaultRaftLimits } from '../../consensus/raft/limits.ts';
import type { Member, MembershipChange, RefusalReason } from '../../consensus/raft/messages.ts';
import type { RaftStatus } from '../../consensus/raft/status.ts';
import { ClusterError, invalid } from '../../base/errors/errors.ts';
import { asSentence } from '../../base/text/words.ts';
import type { Actor } from '../../runtime/actor-system.ts';
import {
  checkDeadline,
  deadlineIn,
  remainingMs,
  timeoutMessage,
  type Changes,
  type Deadline,
} from '../../consensus/client/waiting.ts';
import type { ClusterActors } from './cluster-actors.ts';
import type { MembershipView } from './membership-view.ts';
import type { Divergence } from '../replicas/divergence.ts';
import type { ClusterStatus } from '../status.ts';

type Problems = Pick<ClusterStatus, 'problems' | 'reasons'>;

/** What the steps need from the cluster. */
export interface MembershipHost {
  readonly changes: Changes;
  /** The leader's raft-node. Null while there is no leader. */
  leader(): Actor<ClusterActors['raft-node']> | null;
  readonly membership: Pick<MembershipView, 'noteRemoved'>;
  readonly divergence: Pick<Divergence, 'awaitVerdict' | 'checkSound' | 'has'>;
  /** What is wrong with the nodes and links now. */
  status(withMetadata: false, timeoutMs: 0): Promise<Problems>;
}

/**
 * Continues until this member votes and no other has its id. `stillWanted` returns false if the member has ended in the
 * meantime.
 */
export async function addVoter(
  host: MembershipHost,
  member: Member,
  deadline: Deadline,
  stillWanted: () => boolean,
): Promise<void> {
  await repeat(host, deadline, stillWanted, ({ configuration: { voters, learners } }) =>
    includesMember([...voters, ...learners], member) ? 'done' : { kind: 'addLearner', member },
  );
  await host.divergence.awaitVerdict(member.id, deadline);
  await repeat(host, deadline, stillWanted, (status) => {
    const { voters, learners } = status.configuration;
    if (!includesMember(voters, member) && !includesMember(learners, member)) return { kind: 'addLearner', member };
    if (!includesMember(voters, member))
      host.divergence.checkSound(member.id, `node ${member.id} cannot become a voter`);
    const stale = [...learners, ...voters].find((other) => other.id === member.id && !sameMember(other, member));
    if (stale === undefined) return includesMember(voters, member) ? 'done' : { kind: 'promote', member };
    if (includesMember(learners, stale)) return { kind: 'remove', member: stale };
    return caughtUp(status, member) ? { kind: 'remove', member: stale } : 'notCaughtUp';
  });
}

/** Continues until no member has this id. */
export async function removeMember(
  host: MembershipHost,
  id: number,
  deadline: Deadline,
  stillWanted: () => boolean,
): Promise<void> {
  await repeat(host, deadline, stillWanted, ({ configuration }) => {
    const member = [...configuration.learners, ...configuration.voters].find((other) => other.id === id);
    return member === undefined ? 'done' : { kind: 'remove', member };
  });
  host.membership.noteRemoved(id);
}

type Step = MembershipChange | 'notCaughtUp' | 'done';

type Obstacle = RefusalReason | 'noResponse';

const CAUSES: Partial<Record<Obstacle, string>> = {
  noQuorum: 'the leader could not reach a majority of the remaining voters',
  notCaughtUp: 'the new node has not caught up with the leader',
  notLeader: 'the change needs a leader that reaches a majority of the voters',
  noResponse: 'a majority of the voters has not confirmed the change',
};

async function repeat(
  host: MembershipHost,
  deadline: Deadline,
  stillWanted: () => boolean,
  nextStep: (status: RaftStatus) => Step,
): Promise<void> {
  let obstacle: Obstacle | null = null;
  while (stillWanted()) {
    const refused = await takeStep(host, deadline, nextStep);
    if (refused === 'done') return;
    if (refused === 'lastVoter') {
      throw invalid('The last voter of a cluster cannot be removed.');
    }
    // The last attempt has almost no time, so a missing response must not hide the refusal before it.
    if (refused !== 'noResponse' || obstacle === null) obstacle = refused;
    if (deadline.signal?.aborted === true) checkDeadline(deadline);
    if (remainingMs(deadline) === 0) throw overdueError(deadline, obstacle, await host.status(false, 0));
    if (refused !== null) await host.changes.next(deadline);
  }
}

function overdueError(deadline: Deadline, obstacle: Obstacle | null, { problems, reasons }: Problems): ClusterError {
  if (obstacle === 'changeInProgress') {
    const clauses = ['Another membership change has not been committed yet', ...problems];
    return new ClusterError('ConfigurationInProgress', asSentence(clauses.join('; ')), { reasons });
  }
  const cause = obstacle === null ? undefined : CAUSES[obstacle];
  const message = timeoutMessage(deadline, cause === undefined ? problems : [cause, ...problems]);
  return new ClusterError('Timeout', message, { reasons });
}

/** Resolves with null if a change was committed. */
async function takeStep(
  host: MembershipHost,
  deadline: Deadline,
  nextStep: (status: RaftStatus) => Step,
): Promise<Obstacle | 'done' | null> {
  const leader = host.leader();
  if (leader === null) return 'notLeader';
  const ask = async (): Promise<Obstacle | 'done' | null> => {
    const status = await leader.within(remainingMs(deadline)).status();
    if (status.role !== 'leader' || !status.committedInTerm) return 'notLeader';
    const step = nextStep(status);
    if (step === 'notCaughtUp' || step === 'done') return step;
    return leader.within(remainingMs(deadline)).changeMembership(step);
  };
  const asking = new AbortController();
  // A stalled leader does not respond, even after another node has replaced it.
  const replaced = host.changes.until(
    () => ((host.leader() ?? leader) === leader ? null : ('noResponse' as const)),
    deadlineIn(Number.POSITIVE_INFINITY, asking.signal, 'another leader'),
  );
  try {
    return await Promise.race([ask(), replaced]);
  } catch (error) {
    // The leader ended or is blocked. The next leader's configuration shows whether the step was taken.
    if (error instanceof ClusterError && error.details['reason'] !== 'diverged') return 'noResponse';
    throw error;
  } finally {
    asking.abort();
  }
}

/** Whether the new member can be promoted. Only then is the old voter removed. */
function caughtUp(status: RaftStatus, member: Member): boolean {
  const follower = status.followers.find((other) => sameMember(other.member, member));
  return (
    follower !== undefined &&
    follower.connected &&
    status.lastLogIndex - follower.matchIndex <= defaultRaftLimits.promotionLagEntries
  );
}

/** The duration of one attempt. */
const SPAN_MS = 60_000;

/**
 * Continues until this member votes. For members that lost their log, and for interrupted joins.
 */
export function keepAddingVoter(host: MembershipHost, member: Member, wanted: () => boolean): Promise<void> {
  const attempt = (deadline: Deadline): Promise<void> =>
    addVoter(host, member, deadline, wanted).catch(async (error: unknown) => {
      if (!host.divergence.has(member.id)) throw error;
      // The leader's snapshot can make a diverged learner sound.
      await host.changes.until(() => !wanted() || !host.divergence.has(member.id) || null, deadline);
      return attempt(deadline);
    });
  return retryInBackground(wanted, attempt);
}

/** Continues until no member has this id. For members whose node no longer exists. */
export function keepRemovingMember(host: MembershipHost, id: number, wanted: () => boolean): Promise<void> {
  return retryInBackground(wanted, (deadline) => removeMember(host, id, deadline, wanted));
}

/**
 * Repeats attempts in the background as long as they are wanted. No caller waits for it, and it keeps trying without a
 * quorum.
 */
async function retryInBackground(wanted: () => boolean, attempt: (deadline: Deadline) => Promise<void>): Promise<void> {
  while (wanted()) {
    try {
      await attempt(deadlineIn(SPAN_MS, null, 'the membership change'));
      return;
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;
      if (!error.retryable) return;
    }
  }
}
