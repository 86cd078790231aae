/** Which patterns the generator of `simulate()` takes for risky. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { z } from 'zod';
import { backtrackingOf } from '../../src/simulation/workloads/generated/patterns.ts';

const test = suite('risky patterns');

const isRisky = ({ source }: RegExp): boolean => backtrackingOf(source) === 'exponential';

test('a repeated group that can match one text in several ways is risky', () => {
  const patterns = [
    /(\w+ ?)+/,
    /(\w|\d)+/,
    /(a+)+/,
    /(a*)*/,
    /(a?b?)+/,
    /(?:a|b|ab)*/,
    /(a|aa)+?/,
    /(\d{1,3})+/,
    /(\d{2}|\d{3})+/,
    /(\w+\s?){1,20}/,
    /(.*,){12}/,
    /((a?|b?)c)+/,
    /(x(?<inner>[^,]+)*,)?/,
    /(?=(\w+ ?)+$)/,
    /(?<!(a|a)+)b/,
    /(((?!,,).)+,)+/,
    /(\w+)(\1-?)+/,
    /([\u4e00-\u9fff]|\W)+/,
    /(\p{L}|\p{Lu})+/u,
    /([\u{1f600}-\u{1f64f}]|\p{Emoji})+/u,
    /^\w+([.-]?\w+)*@\w+([.-]?\w+)*(\.\w{2,3})+$/,
  ];
  assert.equal(patterns.filter((pattern) => !isRisky(pattern)).map(String), []);
});

test('a repeated group with one way for each text is not risky', () => {
  const patterns = [
    /(\w+\.)+/,
    /(\.\w+)*/,
    /(\d|[a-f])+/,
    /(ab|ac)+/,
    /(a|ab)+/,
    /(a?)+/,
    /(\w+ ?)?/,
    /(\d{2})+/,
    /([0-9a-f]{64},?)+/,
    /([a-z]{1,255}\.){1,127}/,
    /([A-Z][a-z]+)+/,
    /((\w+\.)+;)+/,
    /([^"\\]|\\.)*/,
    /(\w+(,|$))+/,
    /((?!--)[a-z-])+/,
    /(((?!,).)+,)+/,
    /((\w)\2)+/,
    /[(\w+)+]\(a+\)+/,
    /(\p{L}+\P{L})+/u,
    /^[a-z0-9]+(?:-[a-z0-9]+)*$/,
  ];
  assert.equal(patterns.filter(isRisky).map(String), []);
});

test("the patterns of zod's usual formats are not risky", () => {
  const { email, base64, hostname, domain, ipv4, ipv6, cidrv6, duration, e164 } = z.regexes;
  const patterns = [email, base64, hostname, domain, ipv4, ipv6, cidrv6, duration, e164, z.regexes.datetime({})];
  assert.equal(patterns.filter(isRisky).map(String), []);
});

test('repeats that compete outside a group take polynomial time', () => {
  const patterns = [/^\w+\d*\w+@/, /\w+@/, /^(?=.*a.*b)/, /^\w+@\w+$/, /^[0-9a-f]{24}$/];
  assert.equal(
    patterns.map(({ source }) => backtrackingOf(source)),
    ['polynomial', 'polynomial', 'polynomial', 'linear', 'linear'],
  );
});

test('a pattern that cannot be analysed is risky', () => {
  assert.equal(['(', '((((a{99}){99}){99})b)+'].map(backtrackingOf), ['exponential', 'exponential']);
});

test.run();
