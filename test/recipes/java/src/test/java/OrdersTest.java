// JUnit with Apache Kafka's client: conclave run --strict -- mvn test
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OrdersTest {
  static final HttpClient http = HttpClient.newHttpClient();

  /** Calls the HTTP service of the cluster. */
  static String conclave(String method, String path, String body) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(System.getenv("CONCLAVE_URL") + path))
        .header("Content-Type", "application/json")
        .method(method, HttpRequest.BodyPublishers.ofString(body));
    var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertTrue(response.statusCode() < 300, response.body());
    return response.body();
  }

  /** Stands for the code under test. Returns the offset of the order. */
  static long placeOrder(String order) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"));
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      return producer.send(new ProducerRecord<>("orders", order)).get().offset();
    }
  }

  @BeforeEach
  void emptyCluster() throws Exception {
    conclave("POST", "/v1/reset", "");
  }

  @Test
  void anOrderIsWrittenOnceAlthoughTheBrokerRefusesItTwice() throws Exception {
    conclave("POST", "/v1/disturbances", """
        {"api": "Produce", "error": "NOT_ENOUGH_REPLICAS", "count": 2}""");
    assertEquals(0, placeOrder("tea"));
    assertTrue(conclave("GET", "/v1/topics/orders/messages", "").contains("\"value\":\"tea\""));
  }
}
