/** The launchers and drop-ins use only the public API of other libraries, since the rest may move at any time. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { listFiles } from '../support/project/installed-package.ts';
import { readProjectFile } from '../support/project/repository.ts';
import { inRepository } from './programs.ts';

const test = suite('the public API of other libraries');

/**
 * Add a package only if its library documents all of it as public. Java's `public` does not suffice. From a package
 * that also has internal classes, add single classes.
 */
const PUBLIC_IN_JAVA = `
  com.github.dockerjava.api com.github.dockerjava.api.command com.github.dockerjava.api.model
  io.quarkus.test.common.QuarkusTestResourceLifecycleManager io.quarkus.test.junit.QuarkusTest
  io.quarkus.test.junit.callback
  org.apache.kafka.clients.admin.AdminClient org.apache.kafka.clients.admin.NewTopic
  org.apache.kafka.clients.consumer.Consumer org.apache.kafka.clients.consumer.ConsumerRebalanceListener
  org.apache.kafka.common.KafkaException org.apache.kafka.common.KafkaFuture org.apache.kafka.common.MetricName
  org.apache.kafka.common.TopicPartition org.apache.kafka.streams.KafkaStreams org.apache.kafka.streams.StreamsConfig
  org.apache.kafka.streams.TopologyDescription
  org.eclipse.microprofile.config
  org.junit.jupiter.api.TestInstance org.junit.jupiter.api.extension org.junit.jupiter.api.parallel
  org.junit.platform.commons.support org.junit.platform.engine.TestExecutionResult
  org.junit.platform.engine.support.descriptor org.junit.platform.launcher org.opentest4j
  org.springframework.beans.factory.annotation org.springframework.beans.factory.config
  org.springframework.beans.factory.support.DefaultSingletonBeanRegistry
  org.springframework.boot.autoconfigure.kafka.KafkaConnectionDetails
  org.springframework.boot.kafka.autoconfigure.KafkaConnectionDetails org.springframework.boot.ssl
  org.springframework.boot.testcontainers.service.connection
  org.springframework.context org.springframework.context.event org.springframework.core.SpringProperties
  org.springframework.core.annotation.MergedAnnotations org.springframework.core.env
  org.springframework.kafka.config org.springframework.kafka.core org.springframework.kafka.listener
  org.springframework.kafka.requestreply org.springframework.kafka.support.TopicPartitionOffset
  org.springframework.kafka.test org.springframework.kafka.test.context.EmbeddedKafka org.springframework.kafka.test.core
  org.springframework.test.annotation org.springframework.test.context
  org.springframework.test.context.cache.DefaultCacheAwareContextLoaderDelegate
  org.springframework.test.context.junit.jupiter org.springframework.test.util
  org.springframework.util.ClassUtils org.springframework.util.ReflectionUtils
  org.testcontainers.containers.GenericContainer org.testcontainers.containers.output
  org.testcontainers.images.builder.Transferable org.testcontainers.lifecycle
  org.testcontainers.utility.DockerImageName org.testcontainers.utility.MountableFile
  org.testcontainers.utility.ThrowingFunction
  org.testng
  jakarta.inject`.split(/\s+/);

function sourcesIn(folder: string, ending: string): string {
  const files = listFiles(inRepository(folder)).filter((path) => path.endsWith(ending));
  return files.map((path) => readProjectFile(`${folder}/${path}`)).join('\n');
}

/** Finds imports, qualified names and names in strings. */
function unlistedClassesIn(java: string): string[] {
  const names = java.matchAll(/(?<![\w.])((?:com|io|jakarta|jdk|kafka|org|sun)(?:\.[a-z]\w*)*)\.(?:[A-Z]\w*|\*(?=;))/g);
  const isListed = (name: string): boolean => PUBLIC_IN_JAVA.includes(name);
  return [...names].flatMap(([name, itsPackage = '']) => (isListed(name) || isListed(itsPackage) ? [] : [name]));
}

test('the JVM launcher names only classes that are known to be public', () => {
  const internal = 'org.apache.kafka.common.utils.AppInfoParser';
  assert.equal(unlistedClassesIn(`import ${internal}; Class.forName("${internal}")`), [internal, internal]);
  assert.equal(unlistedClassesIn(sourcesIn('src/launchers/jvm/src/main', '.java')), []);
});

test("Python's launcher imports nothing of Testcontainers or Docker, and no private module of pytest", () => {
  const python = sourcesIn('src/launchers/python/conclave', '.py');
  assert.match(python, 'class KafkaContainer');
  assert.equal(python.match(/^ *(from|import) (testcontainers|docker|_pytest|pluggy\._)\w*/gm), null);
});

test("Node's launcher imports nothing of Testcontainers", () => {
  const node = sourcesIn('src/launchers/node', '.ts');
  assert.match(node, 'class KafkaContainer');
  assert.equal(node.match(/(from |import\(|require\()'@?testcontainers[^']*'/g), null);
});

test.run();
