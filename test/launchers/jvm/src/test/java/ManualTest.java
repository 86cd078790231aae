// The examples in Java that the manual's guides quote.
import static org.junit.jupiter.api.Assertions.assertEquals;

import conclave.ConclaveTest;
import conclave.KafkaCluster;
import conclave.NewMessage;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

@ConclaveTest(topics = "orders:1:3", schemaRegistry = true)
class ManualTest {
  static final String ORDER_SCHEMA =
      """
      {"type": "record", "name": "Order", "fields": [{"name": "total", "type": "long"}]}""";

  @Test
  void aMessageIsSentAndRead(KafkaCluster cluster) {
    var orders = cluster.topic("orders");
    orders.send(NewMessage.of(Map.of("total", 5)).key("a").header("trace", "1"));
    var order = orders.messages(only -> only.atLeast(1)).get(0);
    assertEquals("{\"total\":5}", order.value());
    assertEquals("a", order.key());
  }

  @Test
  void aClusterNeedsNoAnnotation() {
    try (var cluster = KafkaCluster.start(options -> options.brokers(1))) {
      cluster.topic("orders").send("tea");
      assertEquals("tea", cluster.topic("orders").messages().get(0).value());
    }
  }

  @Test
  void aBaselineOutlastsAReset(KafkaCluster cluster) {
    cluster.createTopic("bills", with -> with.partitions(2));
    cluster.setBaseline();
    cluster.topic("bills").send("left over");
    cluster.reset();
    assertEquals(List.of(), cluster.topic("bills").messages());
    assertEquals(2, cluster.getTopic("bills").numPartitions());
  }

  @Test
  void aValueHasASchema(KafkaCluster cluster) {
    cluster.registerSchema("orders-value", ORDER_SCHEMA);
    cluster.topic("orders").send("{\"total\":5}", with -> with.subject("orders-value"));
    var order = cluster.topic("orders").messages(only -> only.as("schema")).get(0);
    assertEquals("{\"total\":5}", order.value());
    assertEquals(0, order.rawValue()[0], "the value begins with the header that has the id of its schema");
  }

  @Test
  void theRegistryFails(KafkaCluster cluster) throws Exception {
    var outage = cluster.disturbRegistry(next -> next.path("/schemas/ids/*").status(503));
    var lookup = URI.create(cluster.schemaRegistryUrl() + "/schemas/ids/1").toURL().openConnection();
    assertEquals(503, ((HttpURLConnection) lookup).getResponseCode());
    assertEquals("/schemas/ids/1", outage.fired().path());
  }
}
