/** Who may do what, by the rules of Kafka's StandardAuthorizer. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import {
  isAllowed,
  isAllowedSomewhere,
  Operation,
  passesFilter,
  PatternType,
  Permission,
  ResourceType,
  type AccessRule,
} from '../../../../src/kafka/broker/security/access-rules.ts';

const test = suite('access rules');

const { Read, Write, Describe, DescribeConfigs, AlterConfigs, All, Create } = Operation;
const client = { principal: 'User:alice', host: '10.0.0.1' };
const closed = { superUsers: ['User:admin'], isOpen: false };
const open = { superUsers: [], isOpen: true };

function allow(operation: number, resourceName = 'orders', rest: Partial<AccessRule> = {}): AccessRule {
  return {
    resourceType: ResourceType.Topic,
    resourceName,
    patternType: PatternType.Literal,
    principal: 'User:alice',
    host: '*',
    operation,
    permissionType: Permission.Allow,
    ...rest,
  };
}
const deny = (operation: number, resourceName = 'orders', rest: Partial<AccessRule> = {}): AccessRule =>
  allow(operation, resourceName, { permissionType: Permission.Deny, ...rest });
const prefixed = { patternType: PatternType.Prefixed };

const may = (rules: AccessRule[], operation: number, config = closed, resourceName = 'orders'): boolean =>
  isAllowed(rules, config, client, { operation, resourceType: ResourceType.Topic, resourceName });

test('a rule is for its principal, its host, its operation and its resource', () => {
  assert.ok(may([allow(Read)], Read));
  assert.not(may([allow(Read)], Write));
  assert.not(may([allow(Read)], Read, closed, 'orders2'));
  assert.not(may([allow(Read, 'orders', { resourceType: ResourceType.Group })], Read));
  assert.not(may([allow(Read, 'orders', { principal: 'User:bob' })], Read));
  assert.ok(may([allow(Read, 'orders', { principal: 'User:*' })], Read));
  assert.ok(may([allow(Read, 'orders', { host: '10.0.0.1' })], Read));
  assert.not(may([allow(Read, 'orders', { host: '10.0.0.2' })], Read));
  assert.ok(may([allow(All)], Create));
});

test('a host may be a range of addresses', () => {
  const fits = (host: string, address: string): boolean => {
    const action = { operation: Read, resourceType: ResourceType.Topic, resourceName: 'orders' };
    return isAllowed([allow(Read, 'orders', { host })], closed, { ...client, host: address }, action);
  };
  assert.ok(fits('10.0.0.0/9', '10.127.0.1') && fits('2001:db8::/32', '2001:db8::7') && fits('0:0:0:0:0:0:0:1', '::1'));
  assert.not(fits('10.0.0.0/9', '10.128.0.1') || fits('0.0.0.0/0', '::1') || fits('10.0.0.1/33', '10.0.0.1'));
});

test('a resource may be named by its beginning, or as everything', () => {
  assert.ok(may([allow(Read, 'ord', prefixed)], Read));
  assert.not(may([allow(Read, 'ord')], Read));
  assert.ok(may([allow(Read, '*')], Read));
  assert.not(may([allow(Read, '*', prefixed)], Read), 'as a beginning, it is only a character');
});

test('a rule that denies counts before those that allow', () => {
  assert.not(may([allow(All), deny(Read)], Read));
  assert.ok(may([allow(All), deny(Read)], Write));
  assert.not(may([allow(Read), deny(All, 'o', prefixed)], Read));
  assert.ok(may([allow(Read), deny(Read, 'orders', { principal: 'User:bob' })], Read));
});

test('who may read or write may describe, but who may not read may still describe', () => {
  for (const operation of [Read, Write, Operation.Delete, Operation.Alter])
    assert.ok(may([allow(operation)], Describe));
  assert.not(may([allow(Create)], Describe));
  assert.ok(may([allow(AlterConfigs)], DescribeConfigs));
  assert.ok(may([allow(Write), deny(Read)], Describe));
});

test('without a rule for a resource, the option decides; super users may do everything', () => {
  assert.not(may([], Read));
  assert.ok(may([], Read, open));
  assert.not(may([allow(Read, 'orders', { principal: 'User:bob' })], Read, open), 'there is a rule for somebody else');
  const admin = { principal: 'User:admin', host: '' };
  const action = { operation: Read, resourceType: ResourceType.Topic, resourceName: 'orders' };
  assert.ok(isAllowed([deny(All, 'orders', { principal: 'User:*' })], closed, admin, action));
});

test('a producer that names no topic needs one that it may write', () => {
  const mayWrite = (...rules: AccessRule[]): boolean =>
    isAllowedSomewhere(rules, closed, client, { operation: Write, resourceType: ResourceType.Topic });
  assert.not(mayWrite());
  assert.ok(mayWrite(allow(Write)));
  assert.ok(mayWrite(allow(Write, 'ord', prefixed), deny(Write, 'orders')));
  assert.not(mayWrite(allow(Write), deny(Write, 'ord', prefixed)));
  assert.not(mayWrite(allow(Write), deny(Write, '*')));
  assert.not(mayWrite(allow(Read)));
});

test('a filter finds rules by their parts, or by a resource that they concern', () => {
  const any = {
    resourceTypeFilter: ResourceType.Any,
    resourceNameFilter: null,
    patternTypeFilter: PatternType.Any,
    principalFilter: null,
    hostFilter: null,
    operation: Operation.Any,
    permissionType: Permission.Any,
  };
  const rules = [allow(Read), allow(Read, 'ord', prefixed), allow(Read, '*'), deny(Write, 'other')];
  const found = (filter: Partial<typeof any> | object): string[] =>
    rules.filter((rule) => passesFilter(rule, { ...any, ...filter })).map(({ resourceName }) => resourceName);
  assert.equal(found({}), ['orders', 'ord', '*', 'other']);
  assert.equal(found({ resourceNameFilter: 'orders' }), ['orders']);
  assert.equal(found({ resourceNameFilter: 'orders', patternTypeFilter: PatternType.Match }), ['orders', 'ord', '*']);
  assert.equal(found({ patternTypeFilter: PatternType.Prefixed }), ['ord']);
  assert.equal(found({ permissionType: Permission.Deny }), ['other']);
  assert.equal(found({ principalFilter: 'User:bob' }), []);
  assert.equal(found({ resourceTypeFilter: ResourceType.Group }), []);
});

test.run();
