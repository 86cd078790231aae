/** Which connections a broker serves, lets wait, and closes. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Broker } from '../../../../src/kafka/broker/broker.ts';
import { ConnectionLimits } from '../../../../src/kafka/broker/connection/connection-limits.ts';
import type { Connection } from '../../../../src/kafka/broker/connection/observer.ts';
import { Deadlines } from '../../../../src/kafka/broker/deadlines.ts';
import { EffectiveSettings } from '../../../../src/kafka/broker/settings/effective-settings.ts';

type Texts = Readonly<Record<string, string>>;

function createScenario(givenTexts: Texts) {
  const lookUps: (() => void)[] = [];
  const broker = {
    settings: new EffectiveSettings({ givenTexts }, '1', {}, {}),
    options: { id: 1 },
    endpoints: new Map([[1, ['OUTSIDE', 'INSIDE']]]),
    deadlines: new Deadlines(),
    shell: {
      now: () => 0,
      lookUp: (name: string, done: (found: string[]) => void) =>
        lookUps.push(() => done([name === 'friend' ? '10.0.0.2' : name])),
    },
  };
  const limits = new ConnectionLimits(broker as unknown as Broker);
  const states: string[] = [];
  const connect = (listener = 'OUTSIDE', host = '10.0.0.1'): Connection => {
    const place = states.push('waits') - 1;
    const close = (): void => {
      states[place] = 'closed';
      limits.closed(connection);
    };
    const listenerInfo = { listener, localHost: '' };
    const connection: Connection = { id: String(place), host, listenerInfo, session: null, isClosed: false, close };
    const serve = (): void => {
      states[place] = 'open';
      limits.opened(connection);
    };
    limits.admit({ host, listenerInfo, serve, refuse: () => (states[place] = 'refused') });
    return connection;
  };
  const change = (values: Texts): void => {
    broker.settings = new EffectiveSettings({ givenTexts }, '1', {}, values);
    limits.review();
  };
  return { broker, limits, lookUps, connect, change, shown: () => states.join(' ') };
}

test('a client waits until another leaves or the limit rises, and a lower limit closes the idlest', () => {
  const { limits, connect, change, shown } = createScenario({ 'max.connections': '2' });
  const [first, second] = Array.from({ length: 4 }, () => connect()) as [
    ReturnType<typeof connect>,
    ReturnType<typeof connect>,
  ];
  assert.is(shown(), 'open open waits waits');
  first.close('');
  assert.is(shown(), 'closed open open waits');
  change({ 'max.connections': '3' });
  limits.received(null, second);
  change({ 'max.connections': '2' });
  assert.is(shown(), 'closed open closed open');
});

test('a listener has its own limit, and only that concerns the one between brokers', () => {
  const { connect, shown } = createScenario({
    'max.connections': '1',
    'inter.broker.listener.name': 'INSIDE',
    'listener.name.inside.max.connections': '2',
  });
  for (const listener of ['OUTSIDE', 'OUTSIDE', 'INSIDE', 'INSIDE', 'INSIDE']) connect(listener);
  assert.is(shown(), 'open waits open open waits');
});

test('an address with too many connections is refused, once the hosts of the overrides are known', () => {
  const overrides = 'friend:2, 10.0.0.3:0';
  const scenario = createScenario({ 'max.connections.per.ip': '1', 'max.connections.per.ip.overrides': overrides });
  for (const last of [1, 1, 2, 2, 2, 3]) scenario.connect('OUTSIDE', `10.0.0.${last}`);
  assert.not.match(scenario.shown(), 'open');
  for (const answer of scenario.lookUps) answer();
  assert.is(scenario.shown(), 'open refused open open refused refused');
});

test('connections beyond the rate of ten seconds come one after the other', () => {
  const { broker, connect, shown } = createScenario({ 'max.connection.creation.rate': '1' });
  for (let count = 0; count < 12; count += 1) connect();
  assert.match(shown(), /^(open ){10}waits waits$/);
  broker.deadlines.endDue(1_000);
  assert.match(shown(), /^(open ){11}waits$/);
});

test.run();
