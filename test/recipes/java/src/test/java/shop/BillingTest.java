// Spring Boot. The annotation sets spring.kafka.bootstrap-servers, and the listener stays connected between tests.
package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import conclave.Api;
import conclave.ConclaveTest;
import conclave.KafkaCluster;
import java.util.List;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

@SpringBootTest(properties = "shop.topic=orders")
@ConclaveTest(topics = "${shop.topic}", betweenTests = "clear", waitForCommits = "billing")
class BillingTest {
  /** Stands for the code under test. */
  @SpringBootApplication
  static class Billing {
    @Autowired
    KafkaTemplate<String, String> template;

    @Bean
    NewTopic bills() {
      return new NewTopic("bills", 5, (short) 3);
    }

    @KafkaListener(topics = "${shop.topic}", groupId = "billing")
    void bill(String order) {
      template.send("bills", "bill for " + order).join();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"tea", "coffee"})
  void anOrderIsBilled(String order, KafkaCluster cluster) {
    cluster.topic("orders").send(order);
    cluster.waitForIdle();
    var bills = cluster.topic("bills").messages();
    assertEquals(List.of("bill for " + order), bills.stream().map(Api.Message::value).toList());
    assertEquals(5, cluster.topic("bills").offsets().size());
  }
}
