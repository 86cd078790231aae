// This also runs with no library of Kafka on the class path.
package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import conclave.ConclaveTest;
import conclave.KafkaCluster;
import java.util.List;
import org.junit.jupiter.api.RepeatedTest;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

@SpringJUnitConfig(Object.class)
@ConclaveTest(topics = "orders", brokers = 1)
class WithoutKafkaTest {
  @Autowired KafkaCluster cluster;

  @RepeatedTest(2)
  void theTopicIsEmpty() {
    assertEquals(List.of(), cluster.topic("orders").messages());
    cluster.topic("orders").send("tea");
  }
}
