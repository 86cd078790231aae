// Runs classes that fail or are set up wrongly, and reads what Conclave says about them.
package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import conclave.ConclaveTest;
import conclave.KafkaCluster;
import conclave.testcontainers.KafkaContainer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.test.annotation.DirtiesContext;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;

class OutputTest {
  private static final String HEADING = "what the brokers saw";

  static String outputOf(Class<?> test, int failures) {
    PrintStream original = System.err;
    var said = new ByteArrayOutputStream();
    System.setErr(new PrintStream(said));
    try {
      var errors = ClassesTest.summaryOf(test).getFailures().stream().map(failure -> failure.getException()).toList();
      assertEquals(failures, errors.size(), errors::toString);
    } finally {
      System.setErr(original);
    }
    return said.toString();
  }

  @ConclaveTest(brokers = 1, reset = false, traces = "target/traces")
  static class Waiting {
    @BeforeEach
    void send(KafkaCluster cluster) { cluster.topic("orders").send("tea"); }

    @Test
    @Timeout(3)
    void waitsForAMisspeltTopic(KafkaCluster cluster) {
      cluster.topic("ordres").messages(options -> options.atLeast(1));
    }

    @Test
    void passes(KafkaCluster cluster) { cluster.topic("bills").send("5"); }

    @Test
    void isSkipped() { Assumptions.abort(); }
  }

  @Test
  void onlyAFailedTestGetsAReportAndATrace() throws IOException {
    String output = outputOf(Waiting.class, 1);
    assertEquals(1, output.lines().filter(line -> line.contains(HEADING)).count(), output);
    assertTrue(output.lines().anyMatch(line -> line.matches(".*Waiting.*ordres.*")), output);
    try (var files = Files.list(Path.of("target/traces"))) {
      List<Path> traces = files.toList();
      assertEquals(1, traces.size());
      assertTrue(output.contains(traces.get(0).toAbsolutePath().toString()), output);
    }
  }

  @Testcontainers
  static class FailingWithContainer {
    @Container KafkaContainer kafka = new KafkaContainer("apache/kafka");

    @Test
    void fails() {
      kafka.cluster().topic("parcels").send("tea");
      fail();
    }
  }

  @Test
  void aContainerThatEndsWithItsTestIsReportedOn() {
    String output = outputOf(FailingWithContainer.class, 1);
    assertTrue(output.contains(HEADING) && output.contains("parcels: 1 message"), output);
  }

  static class FailingWithTwoContainers {
    @Test
    void fails() {
      try (var used = new KafkaContainer("apache/kafka"); var unused = new KafkaContainer("apache/kafka")) {
        used.start();
        unused.start();
        used.cluster().topic("parcels").send("tea");
        fail();
      }
    }
  }

  @Test
  void ofTwoContainersTheUsedOneIsReportedOn() {
    String output = outputOf(FailingWithTwoContainers.class, 1);
    assertEquals(1, output.lines().filter(line -> line.contains(HEADING)).count(), output);
    assertTrue(output.contains("parcels: 1 message"), output);
  }

  @SpringBootTest(properties = {
    "spring.config.name=own-addresses", "spring.cloud.stream.kafka.streams.binder.brokers=127.0.0.1:2"
  })
  @ConclaveTest(brokers = 1)
  static class WithOwnAddresses {
    @Configuration
    @EnableAutoConfiguration
    static class Service {}

    @Autowired ProducerFactory<?, ?> producers;
    @Autowired ConsumerFactory<?, ?> consumers;
    @Autowired KafkaAdmin admin;
    @Autowired Environment environment;

    @Test
    void allAreLed(KafkaCluster cluster) {
      for (var settings : List.of(producers.getConfigurationProperties(), consumers.getConfigurationProperties(),
          admin.getConfigurationProperties())) {
        String servers = settings.get("bootstrap.servers").toString().replaceAll("[\\[\\]]", "");
        assertEquals(cluster.bootstrapServers(), servers);
      }
      assertEquals(cluster.bootstrapServers(), environment.getProperty("spring.cloud.stream.kafka.binder.brokers"));
    }
  }

  @Test
  void theAddressesOfTheApplicationAreReplacedAndThoseOfTheTestAreNamed() {
    String output = outputOf(WithOwnAddresses.class, 0);
    assertTrue(output.contains("127.0.0.1:2, through spring.cloud.stream.kafka.streams.binder.brokers"), output);
    assertFalse(output.contains("127.0.0.1:1,"), output);
  }

  @SpringBootTest(classes = WithOwnAddresses.Service.class,
      properties = "spring.kafka.producer.bootstrap-servers=127.0.0.1:1")
  @EmbeddedKafka
  @DirtiesContext
  static class EmbeddedWithOwnAddress {
    @Test
    void starts() {}
  }

  @Test
  void aClientThatPassesADropInByIsNamed() {
    String output = outputOf(EmbeddedWithOwnAddress.class, 0);
    assertTrue(output.contains("the bean kafkaProducerFactory"), output);
    assertTrue(output.contains("spring.kafka.producer.bootstrap-servers"), output);
    assertFalse(output.contains("kafkaConsumerFactory"), output);
  }
}
