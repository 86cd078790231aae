/** When a new leader puts the newest rules in force. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { payloadAt } from '../../../src/consensus/raft/entries.js';
import { ControllerHolder } from '../../../src/consensus/state-machine/controller-holder.js';
import { openRules } from '../../../src/consensus/state-machine/envelope.js';
import type { HostedController } from '../../../src/consensus/state-machine/hosted-controller.js';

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

test.run();
