/**
 * The classes that the drop-ins replace judge them: by their members, and by the settings of Spring's running brokers.
 * @proof It downloads Testcontainers for three languages, and starts six clusters of Apache Kafka.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { getCombinedModifierFlags } from 'typescript/ast/utils';
import * as ts from 'typescript/sync';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { findBaseSetting } from '../../../src/kafka/broker/settings/catalog.ts';
import { KafkaContainer, StartedKafkaContainer } from '../../../src/launchers/node/testcontainers.ts';
import { installWithNpm, installWithPip } from '../../support/project/downloads.ts';
import { buildTypes, packed, runProgram } from '../../support/project/installed-package.ts';
import { findJars, type Artifact } from '../../support/kafka/kafka-jars.ts';
import { inRepository } from '../programs.ts';

const test = suite('the drop-ins beside their originals');
const folder = mkdtempSync(join(tmpdir(), 'conclave-originals-'));
test.after(() => rmSync(folder, { recursive: true }));

const own = (file: string): string => inRepository(`test/launchers/originals/${file}`);

/** What the page says of each member, in the section with this heading. */
function verdictsIn(heading: string): Map<string, string> {
  const sections = readFileSync(inRepository('src/launchers/drop-ins.md'), 'utf8').split('\n## ');
  const items = sections.find((section) => section.startsWith(heading))?.split('\n- **') ?? [];
  const pairs = items.slice(1).flatMap((item) => {
    const [, verdict = '', names = ''] = /^(.*?)\*\*(.*)/s.exec(item.split('\n\n')[0] ?? '') ?? [];
    return Array.from(names.matchAll(/`(\w+)`/g), ([, name = '']) => [name, verdict] as const);
  });
  return new Map(pairs);
}

/** A member may have its parameters after a blank. `refused`: those that were seen to refuse a call by their name. */
function check(heading: string, original: readonly string[], ours: readonly string[], refused?: readonly string[]) {
  const verdicts = verdictsIn(heading);
  const problems = [...new Set(original)].flatMap((member) => {
    const [name = ''] = member.split(' ');
    const verdict = verdicts.get(name);
    if (verdict === undefined) return `${name} is not on the page`;
    if (ours.includes(member) === (verdict === 'Absent:')) return `${member} is not "${verdict}"`;
    return refused === undefined || refused.includes(name) === (verdict === 'Refused:') ? [] : `${name}: its refusal`;
  });
  assert.ok(original.length > 20);
  assert.equal([...new Set(problems)], []);
}

/** Spring Boot 3.5 raises Kafka to this release. */
const kafka3 = (name: string, classifier = ''): Artifact => ['org.apache.kafka', name, '3.9.2', classifier];
const SPRING: Record<string, { artifacts: Artifact[]; kinds: string[] }> = {
  '3.3.16': {
    artifacts: [
      ['org.testcontainers', 'kafka', '1.21.4'],
      ...['kafka-clients', 'kafka_2.13', 'kafka-server-common'].flatMap((name) => [kafka3(name), kafka3(name, 'test')]),
      kafka3('kafka-server'),
      kafka3('kafka-metadata'),
    ],
    kinds: ['ZK', 'Kraft'],
  },
  '4.2.1': { artifacts: [['org.testcontainers', 'testcontainers-kafka', '2.0.5']], kinds: ['Kraft'] },
};

/** Where brokers listen and store, and what only a controller has. */
const OF_THE_MACHINE = /listener|^log\.dirs?$|^process\.roles$/;
/** The page gives the reasons. */
const ON_PURPOSE =
  /^group\.\w+\.heartbeat\.interval\.ms$|^group\.(coordinator\.rebalance\.protocols|consumer\.assignors|share\..*)$/;

function settingsIn(lines: readonly string[]): Map<string, string> {
  const found = lines.join('\n').matchAll(/^## (.*?)=(.*)/gm);
  return new Map(Array.from(found, ([, name = '', value = '']) => [name, value === 'null' ? '' : value]));
}

for (const [version, { artifacts, kinds }] of Object.entries(SPRING)) {
  /** Returns the lines that the program prints with the originals, and with ours in front of them. */
  const runBoth = async (file: string, theirs: string[], ours = theirs): Promise<string[][]> => {
    const spring: Artifact = ['org.springframework.kafka', 'spring-kafka-test', version];
    const jars = join(await findJars(`spring-kafka-${version}`, [spring, ...artifacts]), '*');
    const replaced = [await packed('embedded-kafka-jar'), await packed('jar'), jars].join(delimiter);
    const run = async (path: string, words: string[]): Promise<string[]> => {
      const java = ['java', '-XX:TieredStopAtLevel=1', `-Djava.io.tmpdir=${folder}`, '-cp', path, own(file), ...words];
      return (await runProgram(folder, 'env', [`XDG_CACHE_HOME=${folder}/cache`, ...java])).stdout.trim().split('\n');
    };
    return [await run(jars, theirs), await run(replaced, ours)];
  };

  test(`beside spring-kafka ${version}, each member of the containers and brokers is accounted for`, async () => {
    for (const [original, replacement] of [
      ['containers.KafkaContainer', 'KafkaContainer'],
      ['kafka.KafkaContainer', 'KafkaContainer'],
      ['kafka.ConfluentKafkaContainer', 'ConfluentKafkaContainer'],
    ]) {
      const names = [[`org.testcontainers.${original}`], [`conclave.testcontainers.${replacement}`]] as const;
      const [theirs = [], ours = []] = await runBoth('Members.java', [...names[0]], [...names[1]]);
      check('Containers on the JVM', theirs, ours);
    }
    for (const kind of kinds) {
      const name = `org.springframework.kafka.test.EmbeddedKafka${kind}Broker`;
      const [theirs = [], ours = []] = await runBoth('Members.java', [name]);
      check("Spring's brokers", theirs, ours);
    }
  });

  for (const words of kinds.flatMap((kind) => ['1', '3'].map((count) => [kind, count]))) {
    test(`the settings are those of spring-kafka ${version} with ${words.join(' and ')}`, async () => {
      const [theirs, ours] = (await runBoth('Settings.java', words)).map(settingsIn);
      const counts = (name: string): boolean =>
        !name.includes('.') || name.startsWith('topic.') || (findBaseSetting(name)?.effect ?? 'none') !== 'none';
      const compared = [...(theirs ?? [])].filter(([name]) => ours?.has(name) === true && counts(name));
      const differences = compared
        .filter(([name]) => !OF_THE_MACHINE.test(name) && !ON_PURPOSE.test(name))
        .filter(([name, value]) => value !== ours?.get(name))
        .map(([name, value]) => `${name}: ${value} there, ${ours?.get(name)} here`);
      assert.ok(compared.length > 100);
      const onThePage = version === '4.2.1' ? ['offsets.topic.num.partitions: 1 there, 50 here'] : [];
      assert.equal(differences, onThePage);
    });
  }
}

async function checkPython(version: string): Promise<void> {
  const installed = await installWithPip(`testcontainers==${version}`);
  const path = [inRepository('src/launchers/python'), installed].join(delimiter);
  const { stdout } = await runProgram(folder, 'env', [`PYTHONPATH=${path}`, 'python3', '-B', own('members.py')]);
  const { original, ours, refused } = JSON.parse(stdout) as Record<'original' | 'ours' | 'refused', string[]>;
  check('Python', original, ours, refused);
}

// These are the oldest and the newest supported versions.
for (const version of ['4.8.0', '4.16.0'])
  test(`each member of Python's container ${version} is accounted for`, () => checkPython(version));

async function checkNode(kafkaVersion: string, coreVersion: string): Promise<void> {
  const installed = await installWithNpm(`@testcontainers/kafka@${kafkaVersion}`, `testcontainers@${coreVersion}`);
  await buildTypes();
  const file = join(folder, 'types.mts');
  const from = (path: string): string => JSON.stringify(join(installed, 'node_modules', path, 'build/index.js'));
  const source = `import { KafkaContainer, StartedKafkaContainer } from ${from('@testcontainers/kafka')};
    import type { StartedTestContainer } from ${from('testcontainers')};
    import * as ours from ${JSON.stringify(inRepository('dist/types/src/launchers/node/testcontainers.js'))};
    export declare const before: KafkaContainer, after: StartedKafkaContainer;
    export const started: StartedTestContainer = await new ours.KafkaContainer().withReuse().withKraft().start();`;
  writeFileSync(file, source);
  using compiler = new ts.API();
  const program = compiler.createProgram([file], {
    module: ts.ModuleKind.NodeNext,
    target: ts.ScriptTarget.ESNext,
    strict: true,
    skipLibCheck: true,
  });
  const { checker } = program.getProject();
  assert.equal(
    program.getSemanticDiagnostics(file).map(({ text }) => text),
    [],
  );

  const isVisible = ({ name, valueDeclaration }: ts.Symbol): boolean =>
    !name.startsWith('__@') &&
    (getCombinedModifierFlags(must(valueDeclaration?.resolve(), 'a member is declared')) & ts.ModifierFlags.Private) ===
      0;
  const original = checker
    .getExportsOfModule(must(checker.getSymbolOfSourceFile(file), 'it is a module'))
    .flatMap((each) => checker.getTypeOfSymbol(each).getProperties().filter(isVisible))
    .map(({ name }) => name);
  const objects: object[] = [new KafkaContainer(), StartedKafkaContainer.prototype];
  const isRefused = (name: string): boolean =>
    objects.some((object) => {
      const member: unknown = Reflect.get(object, name);
      if (typeof member !== 'function' || member.name !== 'refuse') return false;
      assert.throws(() => void member.call(object), new RegExp(`^${name}\\(\\) needs a container`));
      return true;
    });
  const ours = original.filter((name) => objects.some((object) => name in object));
  check('Node', original, ours, original.filter(isRefused));
}

for (const [kafka, core] of [
  ['10.28.0', '10.28.0'],
  ['12.2.0', '12.2.4'],
] as const)
  test(`each member of Node's containers ${kafka} is accounted for, and ours has the type of a started container`, () =>
    checkNode(kafka, core));

test.run();
