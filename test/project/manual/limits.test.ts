/** The manual's pages of limits have the figures of the constants in the source, and no row without a constant. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { defaultOf } from '../../../src/kafka/broker/settings/catalog.ts';
import { readPages } from '../../support/project/pages.ts';
import { listProjectFiles, readProjectFile } from '../../support/project/repository.ts';
import { LIMIT_CONSTANTS } from './limit-constants.ts';

const UNITS = { KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30, s: 1_000, seconds: 1_000 };
const WITHOUT_CONSTANT = /^\| (default wait|a wait|blocks of Zstandard) /;

const lines = ['limits', 'kafka-limits']
  .map((name) => must(readProjectFile(`src/docs/reference/${name}.md`), 'the manual has the page'))
  .flatMap((page) => page.replace(/ +/g, ' ').split('\n'));
const sources = listProjectFiles().filter((path) => path.startsWith('src/'));

/** Most limits are private to their module, so this reads the source. It knows products and powers. */
function valueOf(constant: string): number {
  const [file = '', name = ''] = constant.split(' ');
  const code = sources
    .flatMap((path) => (path.endsWith(`/${file}.ts`) ? (readProjectFile(path) ?? '') : []))
    .join('\n');
  const term = must(new RegExp(`\\b${name}(?: =|:) (\\d[\\d_ *]*)[;,]`).exec(code)?.[1], `${constant} is a constant`);
  return term
    .replaceAll('_', '')
    .split(' * ')
    .map((factor) => factor.split(' ** ').map(Number))
    .reduce((product, [base = 1, exponent = 1]) => product * base ** exponent, 1);
}

/** Each figure as it is written, and also in bytes or milliseconds if it has a unit. */
function figuresIn(line: string): number[] {
  return Array.from(line.matchAll(/(\d[\d,]*)(?: (\w+))?/g)).flatMap(([, digits = '', word = '']) => {
    const figure = Number(digits.replaceAll(',', ''));
    return word in UNITS ? [figure, figure * UNITS[word as keyof typeof UNITS]] : [figure];
  });
}

const test = suite('the pages of limits');

test('each limit has the figure of its constant', () => {
  const wrong = Object.entries(LIMIT_CONSTANTS).flatMap(([words, constants]) => {
    const figures = figuresIn(lines.find((line) => line.includes(words)) ?? '');
    return constants.flatMap((name) =>
      figures.includes(valueOf(name)) ? [] : `${words}: ${name} is ${valueOf(name)}`,
    );
  });
  assert.equal(wrong, []);
});

test('each row with a figure has a constant, apart from those that no single constant holds', () => {
  const rows = lines.filter((line) => /^\|.*\d/.test(line) && !WITHOUT_CONSTANT.test(line));
  const known = Object.keys(LIMIT_CONSTANTS);
  assert.equal(
    rows.filter((row) => !known.some((words) => row.startsWith(words))),
    [],
  );
});

test('the limit of a response is the default of its setting', () => {
  const figures = figuresIn(lines.find((line) => line.includes('`fetch.max.bytes`')) ?? '');
  assert.ok(figures.includes(defaultOf('fetch.max.bytes')), `the page has ${figures.join(', ')}`);
});

test('no other page repeats the limit of request ids', () => {
  const figure = valueOf('request-id-table MAX_REQUEST_IDS').toLocaleString('en-US');
  const statesIt = (line: string): boolean => line.includes(figure) && /request ?id|\bids of your own/i.test(line);
  const stating = readPages().filter(({ text }) => text.split('\n').some(statesIt));
  assert.equal(
    stating.map(({ path }) => path),
    ['src/docs/reference/limits.md'],
  );
});

test.run();
