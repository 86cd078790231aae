// Runs only under conclave run, whose cluster has three brokers.
package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import conclave.testcontainers.KafkaContainer;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

class Borrowing {
  private static final String GIVEN = System.getenv("KAFKA_BOOTSTRAP_SERVERS");

  @Test
  void theDropInsTakeTheGivenClusterInTurn() {
    try (var container = new KafkaContainer("apache/kafka")) {
      container.start();
      assertEquals(GIVEN, container.getBootstrapServers());
    }
    var broker = new EmbeddedKafkaKraftBroker(1, 2, "orders");
    broker.afterPropertiesSet();
    assertEquals(GIVEN, broker.getBrokersAsString());
    broker.destroy();
  }
}
