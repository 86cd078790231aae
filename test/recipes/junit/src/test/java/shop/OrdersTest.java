// JUnit with Apache Kafka's client. It needs no Spring.
package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import conclave.Api;
import conclave.ConclaveTest;
import conclave.KafkaCluster;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

@ConclaveTest(topics = "orders")
class OrdersTest {
  /** Stands for the code under test. */
  static void placeOrder(String servers, String order) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", servers);
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("orders", order)).get();
    }
  }

  @Test
  void anOrderIsWrittenOnceAlthoughTheBrokerRefusesItTwice(KafkaCluster cluster) throws Exception {
    var fault = cluster.disturbRequests(next -> next.api("Produce").error("NOT_ENOUGH_REPLICAS").count(2));
    placeOrder(cluster.bootstrapServers(), "tea");
    assertEquals(2, fault.hits());
    assertEquals(List.of("tea"), cluster.topic("orders").messages().stream().map(Api.Message::value).toList());
  }
}
