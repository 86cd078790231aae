// The containers, with no Docker.
package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.dockerjava.api.command.InspectContainerResponse;
import conclave.testcontainers.ConfluentKafkaContainer;
import conclave.testcontainers.KafkaContainer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.testcontainers.containers.BindMode;
import org.testcontainers.containers.Network;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;
import org.testcontainers.utility.DockerImageName;

@SpringBootTest(properties = {
  "spring.kafka.bootstrap-servers=127.0.0.1:1", "spring.kafka.producer.transaction-id-prefix=shop-"
})
@Testcontainers
@DirtiesContext
class ContainerTest {
  @Container
  @ServiceConnection
  static KafkaContainer kafka = new KafkaContainer(DockerImageName.parse("confluentinc/cp-kafka:7.6.1"))
      .withKraft()
      .withEnv("KAFKA_NUM_PARTITIONS", "4")
      .withReuse(true);

  @Configuration
  @EnableAutoConfiguration
  static class Service {}

  @DynamicPropertySource
  static void nameBrokers(DynamicPropertyRegistry registry) {
    registry.add("shop.brokers", kafka::getBootstrapServers);
  }

  @Autowired KafkaTemplate<String, String> template;

  @Test
  void aServiceConnectionLeadsToOneBrokerWithTheSettings() {
    template.executeInTransaction(operations -> operations.send("orders", "tea"));
    var orders = kafka.cluster().topic("orders");
    assertEquals("tea", orders.messages(options -> options.atLeast(1)).get(0).value());
    assertEquals(4, orders.offsets().size());
  }

  @Test
  void theAddressHasTheFormOfTheOriginal(@Value("${shop.brokers}") String servers) {
    assertEquals("PLAINTEXT://127.0.0.1:" + kafka.getMappedPort(KafkaContainer.KAFKA_PORT), servers);
  }

  @Test
  void variablesTurnOnSasl() throws Exception {
    String login = "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"ann\" password=\"a\"";
    var secured = new ConfluentKafkaContainer("confluentinc/cp-kafka:7.6.1")
        .withEnv("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "PLAINTEXT:SASL_PLAINTEXT,BROKER:PLAINTEXT")
        .withEnv("KAFKA_LISTENER_NAME_PLAINTEXT_SASL_ENABLED_MECHANISMS", "PLAIN")
        .withEnv("KAFKA_LISTENER_NAME_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG", login + " user_ann=\"a\";");
    try (secured) {
      secured.start();
      try (var admin = Admin.create(Map.of("bootstrap.servers", secured.getBootstrapServers(),
          "security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", "PLAIN", "sasl.jaas.config", login + ";"))) {
        assertEquals(1, admin.describeCluster().nodes().get().size());
      }
    }
    assertFalse(secured.isRunning());
  }

  @Test
  void theHooksOfASubclassAreCalledAndItCanHaveARegistry() {
    var called = new ArrayList<String>();
    var shop = new KafkaContainer("apache/kafka:3.9.2") {
      @Override
      protected void configure() { withEnv("KAFKA_NUM_PARTITIONS", "5").withSchemaRegistry(); }

      @Override
      protected void containerIsStarted(InspectContainerResponse info) { cluster().topic("orders").send("tea"); }

      @Override
      protected void containerIsStopping(InspectContainerResponse info) {
        called.add("stopping " + cluster().topic("orders").offsets().size());
      }

      @Override
      protected void containerIsStopped(InspectContainerResponse info) { called.add("stopped"); }
    };
    try (shop) {
      shop.start();
      assertTrue(shop.getSchemaRegistryUrl().startsWith("http://"));
      try (var admin = Admin.create(Map.of("bootstrap.servers", shop.getBootstrapServers()))) {
        assertEquals(KafkaContainer.DEFAULT_CLUSTER_ID, admin.describeCluster().clusterId().toCompletionStage()
            .toCompletableFuture().join());
      }
    }
    assertEquals(List.of("stopping 5", "stopped"), called);
  }

  @Test
  void whatNeedsAContainerIsRefusedByName() {
    Map.<String, Executable>of(
        "execInContainer", () -> kafka.execInContainer("ls"),
        "getMappedPort(2181)", () -> kafka.getMappedPort(2181),
        "getLogs", kafka::getLogs,
        "followOutput", () -> kafka.followOutput(frame -> {}),
        "execInContainerWithUser", () -> kafka.execInContainerWithUser("root", "ls"),
        "withVolumesFrom", () -> new KafkaContainer("apache/kafka").withVolumesFrom(kafka, BindMode.READ_ONLY).start(),
        "withNetwork", () -> new KafkaContainer("apache/kafka").withNetwork(Network.SHARED).start()
    ).forEach((name, call) -> {
      assertTrue(assertThrows(UnsupportedOperationException.class, call).getMessage().startsWith(name));
    });
  }
}
