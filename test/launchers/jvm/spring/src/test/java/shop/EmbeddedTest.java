// Spring's embedded broker on Conclave, in each way that a suite gets one.
package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import conclave.ConclaveBroker;
import conclave.ConclaveTest;
import conclave.KafkaCluster;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import org.springframework.kafka.test.EmbeddedKafkaZKBroker;
import org.springframework.kafka.test.condition.EmbeddedKafkaCondition;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.kafka.test.utils.KafkaTestUtils;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

class EmbeddedTest {
  static KafkaCluster lastCluster;

  @AfterAll
  static void forgetAddresses() { System.clearProperty("spring.kafka.bootstrap-servers"); }

  @EmbeddedKafka(topics = "orders", brokerProperties = {"auto.create.topics.enable=false", "no.such.setting=1"})
  static class WithoutContext {
    static int sent;

    @RepeatedTest(2)
    void keepsItsMessages() {
      EmbeddedKafkaBroker broker = EmbeddedKafkaCondition.getBroker();
      lastCluster = ConclaveBroker.clusterOf(broker);
      lastCluster.topic("orders").send("tea");
      assertEquals(++sent, lastCluster.topic("orders").messages().size());
      assertEquals(2, lastCluster.topic("orders").offsets().size());
      assertEquals(List.of(System.getProperty("spring.embedded.kafka.brokers")),
          List.of(broker.getBrokersAsString().split(",")));
    }
  }

  @Test
  void theAnnotationHasSpringsDefaultsAndEndsWithItsClass() {
    ClassesTest.assertPass(2, WithoutContext.class);
    ClassesTest.assertEnded(lastCluster);
  }

  @Test
  void aSuiteConstructsItsOwn() {
    var broker = new EmbeddedKafkaKraftBroker(2, 3);
    broker.afterPropertiesSet();
    try {
      broker.addTopics("bills");
      var bills = ConclaveBroker.clusterOf(broker).listTopics().get(0);
      assertEquals(List.of(3, 2), List.of(bills.numPartitions(), bills.replicationFactor()));
      assertThrows(KafkaException.class, () -> broker.addTopics("bills"));
    } finally {
      broker.destroy();
    }
  }

  @Test
  void aBrokerForZooKeeperTakesItsPortAndRestarts() throws Exception {
    int port;
    try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    var broker = new EmbeddedKafkaZKBroker(1).kafkaPorts(port);
    broker.afterPropertiesSet();
    try {
      assertEquals(port, broker.getBrokerAddress(0).getPort());
      broker.bounce(broker.getBrokerAddress(0));
      assertThrows(ConnectException.class, () -> new Socket("127.0.0.1", port).close());
      broker.restart(0);
      var nodes = broker.doWithAdminFunction(admin -> admin.describeCluster().nodes()).get();
      assertEquals(List.of(0), nodes.stream().map(node -> node.id()).toList());
    } finally {
      broker.destroy();
    }
    assertEquals("127.0.0.1:" + port, broker.getBrokersAsString());
    assertNull(System.getProperty("spring.kafka.bootstrap-servers"));
  }

  @SpringJUnitConfig(Object.class)
  @ConclaveTest(brokers = 1, topics = "orders")
  static class Moved {
    final KafkaCluster cluster;
    final EmbeddedKafkaBroker broker;

    @Autowired
    Moved(KafkaCluster cluster, EmbeddedKafkaBroker broker) {
      this.cluster = cluster;
      this.broker = broker;
    }

    @Test
    void readsFromTheEnd() {
      assertSame(cluster, ConclaveBroker.clusterOf(broker));
      cluster.topic("orders").send("earlier");
      var settings = KafkaTestUtils.consumerProps("probe", "false", broker);
      try (var consumer = new KafkaConsumer<Integer, String>(settings)) {
        broker.consumeFromAnEmbeddedTopic(consumer, true, "orders");
        cluster.topic("orders").send("tea");
        assertEquals("tea", KafkaTestUtils.getSingleRecord(consumer, "orders").value());
      }
    }
  }

  @Test
  void ourAnnotationGivesABrokerToAnAutowiredConstructor() { ClassesTest.assertPass(1, Moved.class); }
}
