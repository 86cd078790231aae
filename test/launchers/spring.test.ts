/**
 * The JVM launcher keeps tests and classes apart, with Spring's clients and without.
 * @long Maven starts several Spring applications, each with a cluster.
 * @first That takes minutes.
 */
import { suite } from 'uvu';
import { isInFull } from '../support/in-full.ts';
import { passInSpring } from './spring-project.ts';

const test = suite('the JVM launcher under Spring');

test('a class gets its cluster and a drop-in; in full, also living clients, containers and reports', () =>
  isInFull ? passInSpring(43) : passInSpring(3, '-Dtest=ValuesTest'));

if (isInFull)
  test('a context needs no library of Kafka', () => {
    const absent = [
      'org.springframework.kafka:spring-kafka',
      'org.springframework.kafka:spring-kafka-test',
      'org.apache.kafka:kafka-clients',
      'org.apache.kafka:kafka-streams',
      'org.testcontainers:testcontainers',
      'org.springframework.boot:spring-boot-testcontainers',
    ].join();
    return passInSpring(2, '-Dtest=WithoutKafkaTest', `-Dmaven.test.dependency.excludes=${absent}`);
  });

test.run();
