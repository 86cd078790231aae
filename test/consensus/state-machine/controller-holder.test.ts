/** When a new leader puts the newest rules in force. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { payloadAt } from '../../../src/consensus/raft/entries.ts';
import { ControllerHolder } from '../../../src/consensus/state-machine/controller-holder.ts';
import { openRules } from '../../../src/consensus/state-machine/envelope.ts';
import type { HostedController } from '../../../src/consensus/state-machine/hosted-controller.ts';

const test = suite('controller holder');

const moment = { now: 0, unixMs: 0, appliedIndex: 0 };

const idleController: HostedController = {
  lead: () => undefined,
  resign: () => undefined,
  onRequests: () => undefined,
  answer: () => undefined,
  takeProposals: () => [],
  nextWakeUp: () => Number.POSITIVE_INFINITY,
};

test('it proposes rules only once its state contains everything from before its term', () => {
  const inForce = { version: 6 };
  const controllerHolder = new ControllerHolder(idleController, () => (inForce.version === 7 ? null : 7));
  const lead = (term: number) =>
    controllerHolder.update({ role: 'leader', term, leader: 1, admission: term, committedInTerm: true }, moment);
  lead(3);
  assert.is(controllerHolder.takeProposal(moment, 2), null, 'an entry that is still to be applied may contain them');
  const proposal = controllerHolder.takeProposal(moment, 3);
  assert.ok(proposal);
  assert.is(openRules(payloadAt(proposal.payloads, 0)), 7);
  assert.is(controllerHolder.takeProposal(moment, 3), null, 'once in each leadership');
  inForce.version = 7;
  lead(4);
  assert.is(controllerHolder.takeProposal(moment, 4), null, 'they are in force');
});

test('the controller wakes up and proposes only while a leader with a current state takes proposals', () => {
  const steps: string[] = [];
  const controllerHolder = new ControllerHolder({
    ...idleController,
    lead: () => steps.push('lead'),
    resign: () => steps.push('resign'),
    takeProposals: () => [Uint8Array.of(1)],
    nextWakeUp: () => 50,
  });
  const leading = { role: 'leader', term: 3, leader: 1, admission: 8, committedInTerm: true } as const;
  for (const [change, expected] of [
    [{ committedInTerm: false }, [undefined, Infinity]],
    [{}, [8, 50, 'lead']],
    [{ admission: null }, [undefined, Infinity]],
    [{ admission: 9 }, [9, 50]],
    [{ term: 5 }, [8, 50, 'lead']],
    [{ role: 'follower' }, [undefined, Infinity, 'resign']],
  ] as const) {
    assert.is(controllerHolder.update({ ...leading, ...change }, moment), expected.length > 2);
    const admission = controllerHolder.takeProposal(moment, 3)?.admission;
    assert.equal([admission, controllerHolder.nextWakeUp(moment), ...steps.splice(0)], expected);
  }
});

test.run();
