package conclave;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A running cluster. It ends with {@link #close}, or with this JVM. */
public final class KafkaCluster extends Api.ClusterCalls implements AutoCloseable {
  record Launched(String url, String token, String bootstrapServers, String schemaRegistryUrl, String caCertificate,
      int partitions, boolean isGiven, Map<String, String> variables) {}

  private final Process process;
  private final Launched launched;

  private KafkaCluster(Process process, Launched launched) {
    super(new Client(launched.url, launched.token));
    this.process = process;
    this.launched = launched;
  }

  public static KafkaCluster start() { return start(options -> {}); }

  /** Starts a cluster, or borrows that of conclave run or drill, and returns once clients can use it. */
  public static KafkaCluster start(Consumer<Api.ClusterOptions> options) {
    Map<String, Object> chosen = Options.of(new Api.ClusterOptions(), options, Map.of());
    IdleContexts.endAll();
    var launch = new Launch();
    return new KafkaCluster(launch.process(), Json.load(Launched.class, Json.parse(launch.order(chosen))));
  }

  /** The addresses for a Kafka client, separated by commas. */
  public String bootstrapServers() { return launched.bootstrapServers; }

  /** The default partition count of a topic. Named as in Spring's EmbeddedKafkaBroker. */
  public int getPartitionsPerTopic() { return launched.partitions; }

  /** Null without a registry. */
  public String schemaRegistryUrl() { return launched.schemaRegistryUrl; }

  public String caCertificate() { return launched.caCertificate; }

  /** The URL of the HTTP service and the console. */
  public String url() { return launched.url; }

  /** The environment variables that point a program at this cluster, such as KAFKA_BOOTSTRAP_SERVERS. */
  public Map<String, String> variables() { return launched.variables; }

  /** The messages of a topic. */
  public Topic topic(String name) { return new Topic(client, name); }

  /** Calls any route of the HTTP service, such as "GET /v1/status", and returns its JSON as maps and lists. */
  public Object call(String route, Map<String, ?> members) { return client.call(route, List.of(), members); }

  boolean isGiven() { return launched.isGiven; }

  boolean isRunning() { return process.isAlive(); }

  /** Ends the cluster, or returns it to conclave run or drill. */
  @Override
  public void close() {
    // Unlike Process.destroy, this leaves the output open for the thread that reads it.
    process.toHandle().destroy();
    process.onExit().join();
  }
}
