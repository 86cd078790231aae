/** `ssl.principal.mapping.rules`. The names are those that Apache Kafka 4.4 gives for the same rules. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { readNameRules } from '../../../../src/kafka/broker/security/name-rules.ts';

const test = suite('rules for the names of certificates');
const SUBJECT = 'CN=Billing/EU,OU=Shop,O=Example';

/** Null: no rule applies. */
const NAMES: readonly (readonly [rules: string, name: string | null])[] = [
  ['DEFAULT', SUBJECT],
  ['RULE:^CN=(.*?),OU=Shop.*$/$1/', 'Billing/EU'],
  ['RULE:^CN=([^,]+),OU=(\\w+),.*$/$1@$2/L,DEFAULT', 'billing/eu@shop'],
  ['RULE:^CN=(.*),OU=Other.*$/$1/ ,\n , RULE:^.*O=(.*)$/$1/U,', 'EXAMPLE'],
  ['RULE:^CN=(.*),OU=Other.*$/$1/,DEFAULT', SUBJECT],
  ['RULE:CN=(\\w+)/$1/', null],
  ['RULE:^CN=(\\w+)\\/(\\w+),.*/$2\\/$1/', 'EU/Billing'],
  ['RULE:.*/all/', 'allall'],
  ['RULE:CN=(.*?)/$1/', 'Billing/EU,OU=Shop,O=Example'],
  ['RULE:^CN=(\\w+)(x)?.*$/$12$2$4\\$/', 'Billing2$4$'],
  ['RULE:^CN=(?<name>\\p{Alpha}+).*$/${name}-$0/', `Billing-${SUBJECT}`],
  ['RULE:(?i)^cn=([a-z]+).*$/$1/', 'Billing'],
  ['RULE:^(?i:cn)=([a-z]+).*$/$1/', null],
  ['RULE:(?i)^cn=([^b]+).*$/$1/', null],
  ['RULE:\\ACN\\=([\\w-.@]*+)\\Q\\E.*\\,O\\QU=S\\Ehop.*\\z/$1/', 'Billing'],
  ['RULE:^CN=\\w++g.*/x/', null],
  ['RULE:^CN=([\\p{L}&&[^l]]+).*/$1/', 'Bi'],
];

test('the first rule that matches the whole subject gives the name, as in Java', () => {
  assert.equal(
    NAMES.map(([rules]) => [rules, readNameRules(rules)(SUBJECT)]),
    NAMES,
  );
});

test('rules that cannot be read are refused', () => {
  for (const rules of ['default', 'DEFAULT DEFAULT', 'RULE:a/b', 'RULE:a/b/LU', 'RULE:a/b/c/', 'DEFAULT,x'])
    assert.throws(() => readNameRules(rules), /must be a list of DEFAULT and RULE/, rules);
  for (const pattern of ['(a', 'a)', '[a', '*a', '[z-a]', '\\y', '\\p{Nothing}', '(?x)a b'])
    assert.throws(() => readNameRules(`RULE:${pattern}/b/`), /has the pattern .* invalid/, pattern);
  for (const rules of ['RULE:(a)/$x/', 'RULE:a/$1/']) assert.throws(() => readNameRules(rules), /names no group/);
});

test.run();
