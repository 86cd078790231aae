/** How the wheel and the container image describe themselves. */
import { readText, text, type Content } from './files.ts';
import { readAddress, readManifest } from './manifest.ts';

const CLASSIFIERS = [
  'Development Status :: 4 - Beta',
  'Framework :: Pytest',
  'Intended Audience :: Developers',
  'Operating System :: MacOS',
  'Operating System :: Microsoft :: Windows',
  'Operating System :: POSIX :: Linux',
  'Programming Language :: Python :: 3',
  'Topic :: Software Development :: Testing',
  'Typing :: Typed',
];

const FOR_PYTHON = `This package brings the pytest fixture \`kafka_cluster\` and the command \`conclave\`. Your service connects to
\`kafka_cluster.bootstrap_servers\` with its usual Kafka client. Your test kills brokers, refuses requests and reads what
the service wrote. It needs neither Docker nor a JVM.

\`\`\`python
def test_an_order_outlives_a_broker(kafka_cluster):
    kafka_cluster.topic("orders").send("tea")
    kafka_cluster.broker(1).kill()
    assert kafka_cluster.topic("orders").messages()[0].value == "tea"
\`\`\`

The wheel for a platform carries its own Node. The wheel for any platform needs Node 26 or later on \`PATH\`.`;

export function wheelMetadata(): Content {
  const { version, description, keywords, author, license, homepage } = readManifest();
  const address = readAddress();
  const links = address === null ? {} : { Homepage: homepage, Source: address.url, Issues: `${address.url}/issues` };
  return text(
    'Metadata-Version: 2.1',
    'Name: conclave-kafka',
    `Version: ${version}`,
    `Summary: ${description}`,
    `Keywords: ${keywords.join(',')}`,
    `Author: ${author}`,
    `License: ${license}`,
    ...Object.entries(links).map(([label, url]) => `Project-URL: ${label}, ${url}`),
    ...CLASSIFIERS.map((classifier) => `Classifier: ${classifier}`),
    'Requires-Python: >=3.15',
    'Description-Content-Type: text/markdown',
    '',
    `# Conclave\n\n${description}\n\n${FOR_PYTHON}`,
    ...(address === null ? [] : ['', `The [manual](${address.url}) has the rest.`]),
  );
}

export function labelledContainerfile(): Content {
  const { version, description, author, license, homepage } = readManifest();
  const source = readAddress()?.url;
  const labels = { title: 'Conclave', description, version, authors: author, licenses: license, url: homepage, source };
  const lines = Object.entries(labels)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `LABEL org.opencontainers.image.${name}=${JSON.stringify(value)}`);
  return text(readText('src/build/Containerfile').trimEnd(), ...lines);
}
