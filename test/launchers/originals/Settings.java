// Starts embedded brokers of Spring, or those that replace them, and prints what a client sees of their settings.
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

public class Settings {
  /** The arguments are ZK or Kraft, and the number of brokers. */
  public static void main(String[] words) throws Exception {
    Thread.currentThread().setUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    var broker = construct(words[0], Integer.parseInt(words[1]));
    broker.adminTimeout(120);
    // In the test kit of Kafka 4.4, a following controller sends UpdateVoter after this time, and dies of the refusal.
    // With the default of two seconds, the quorum is lost before a busy machine has started the brokers.
    broker.brokerProperties(Map.of("controller.quorum.fetch.timeout.ms", "600000"));
    broker.afterPropertiesSet();
    try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", broker.getBrokersAsString()))) {
      var nodes = admin.describeCluster().nodes().get();
      print("brokers", nodes.stream().map(node -> node.id() + " in the rack " + node.rack()).sorted().toList());
      // Spring does not wait until each broker knows the topic.
      Thread.sleep(3_000);
      var partitions = admin.describeTopics(List.of("orders")).allTopicNames().get().get("orders").partitions();
      print("replicas", partitions.stream().map(partition -> partition.replicas().size()).toList());
      printAll(admin, "", new ConfigResource(ConfigResource.Type.BROKER, "0"));
      printAll(admin, "topic.", new ConfigResource(ConfigResource.Type.TOPIC, "orders"));
    }
    // Three brokers of Apache Kafka sometimes wait for minutes at their end.
    Runtime.getRuntime().halt(0);
  }

  private static EmbeddedKafkaBroker construct(String kind, int count) throws Exception {
    var type = Class.forName("org.springframework.kafka.test.EmbeddedKafka" + kind + "Broker");
    String[] topics = {"orders"};
    Object made = kind.equals("ZK")
        ? type.getConstructor(int.class, boolean.class, int.class, String[].class).newInstance(count, false, 2, topics)
        : type.getConstructor(int.class, int.class, String[].class).newInstance(count, 2, topics);
    return (EmbeddedKafkaBroker) made;
  }

  private static void printAll(Admin admin, String prefix, ConfigResource resource) throws Exception {
    var settings = admin.describeConfigs(List.of(resource)).all().get().get(resource);
    settings.entries().forEach(entry -> print(prefix + entry.name(), entry.value()));
  }

  private static void print(String name, Object value) { System.out.println("## " + name + "=" + value); }
}
