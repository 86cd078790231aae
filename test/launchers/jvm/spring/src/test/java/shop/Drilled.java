// Runs only under conclave drill. Each class has a context of its own, whose listener must get every order.
package shop;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import conclave.ConclaveTest;
import conclave.testcontainers.KafkaContainer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

class Drilled {
  @Configuration
  @EnableAutoConfiguration
  static class Service {
    final BlockingQueue<String> heard = new LinkedBlockingQueue<>();

    @KafkaListener(topics = "orders", groupId = "shop", properties = "auto.offset.reset=earliest")
    void hear(String order) { heard.add(order); }
  }

  @SpringBootTest(classes = Service.class)
  abstract static class Ordering {
    @Autowired KafkaTemplate<String, String> template;
    @Autowired Service service;

    @Test
    void hearsItsOrder() throws Exception {
      // A listener of an earlier context would take one of the partitions.
      for (int partition = 0; partition < 2; partition++) {
        template.send("orders", partition, null, "tea").get();
        assertEquals("tea", service.heard.poll(30, SECONDS));
      }
    }
  }

  @ConclaveTest(topics = "orders")
  static class Annotated extends Ordering {}

  @EmbeddedKafka(topics = "orders")
  static class Embedded extends Ordering {}

  @EmbeddedKafka(topics = {"orders", "bills"})
  static class OtherEmbedded extends Ordering {}

  static class Contained extends Ordering {
    /** It is never stopped, as in many suites. */
    static final KafkaContainer KAFKA = new KafkaContainer("apache/kafka");

    @DynamicPropertySource
    static void addresses(DynamicPropertyRegistry properties) {
      KAFKA.start();
      properties.add("spring.kafka.bootstrap-servers", KAFKA::getBootstrapServers);
    }
  }
}
