package conclave;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.AdminClient;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

/** A broker that starts a cluster with the defaults of Spring's. It is public for those in conclave-embedded-kafka. */
public abstract class EmbeddedBroker extends ConclaveBroker {
  private static final String TRANSACTION_REPLICAS = "transaction.state.log.replication.factor";

  private final int count;
  private final int partitions;
  private final Map<String, String> settings = new HashMap<>();
  private String property = "spring.kafka.bootstrap-servers";
  private int[] ports;
  private DropIn running;

  protected EmbeddedBroker(int count, int partitions, String[] names) {
    this.count = count;
    this.partitions = partitions;
    ports = new int[count];
    if (names != null) topics.addAll(List.of(names));
  }

  /** Spring's broker for KRaft takes free ports, whichever a test names. */
  protected abstract boolean usesNamedPorts();

  /** The settings of the original that differ from Kafka's defaults, each as NAME=VALUE. */
  protected List<String> ownDefaults() { return List.of(); }

  protected final int[] ports() { return ports.clone(); }

  protected final synchronized boolean isRunning() { return running != null; }

  /** The system properties that have the addresses. */
  protected final List<String> addressProperties() {
    String named = property == null ? System.getProperty(BROKER_LIST_PROPERTY) : property;
    return named == null ? List.of(SPRING_EMBEDDED_KAFKA_BROKERS) : List.of(named, SPRING_EMBEDDED_KAFKA_BROKERS);
  }

  @Override
  protected synchronized KafkaCluster cluster() {
    if (running == null) throw new IllegalStateException(BROKER_NEEDED);
    return running.cluster;
  }

  @Override
  public int getPartitionsPerTopic() { return partitions; }

  @Override
  public EmbeddedKafkaBroker kafkaPorts(int... named) {
    if (named.length != count) throw new IllegalArgumentException("Pass " + count + " ports, with 0 for a free one.");
    ports = named.clone();
    return this;
  }

  @Override
  public EmbeddedKafkaBroker brokerProperties(Map<String, String> properties) {
    ((Map<?, ?>) properties).forEach((name, value) -> brokerProperty(name.toString(), value));
    return this;
  }

  public EmbeddedKafkaBroker brokerProperty(String name, Object value) {
    settings.put(name, value.toString());
    return this;
  }

  @Override
  public EmbeddedKafkaBroker brokerListProperty(String name) {
    property = name;
    return this;
  }

  @Override
  public synchronized void afterPropertiesSet() {
    if (running != null) return;
    // Spring adds this setting to those of the test, and Conclave has it anyway.
    settings.remove(TRANSACTION_REPLICAS, String.valueOf(Math.min(3, count)));
    // Spring runs the release of Kafka whose client is on the class path.
    var defaults = new ArrayList<>(List.of("--brokers=" + count, "--like=kafka:" + clientVersion()));
    defaults.add("--first-broker-id=0");
    ownDefaults().forEach(setting -> defaults.add("--prefer=" + setting));
    var flags = new ArrayList<>(portFlags());
    if (!settings.containsKey("num.partitions")) flags.add("--partitions=" + partitions);
    if (count > 1) flags.add("--brokers=" + count);
    topics.forEach(name -> flags.add("--topic=" + name + ":" + partitions + (count > 1 ? ":" + count : "")));
    running = DropIn.start(flags, settings, defaults);
    addressProperties().forEach(name -> System.setProperty(name, getBrokersAsString()));
  }

  @Override
  public synchronized void destroy() {
    if (running != null) running.stop();
    running = null;
  }

  /** No public class of Kafka has the version. If its jar does not name it either, Kafka 4's defaults apply. */
  private static String clientVersion() {
    var properties = new Properties();
    try (var file = AdminClient.class.getResourceAsStream("/kafka/kafka-version.properties")) {
      if (file != null) properties.load(file);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
    return properties.getProperty("version", "latest").strip();
  }

  private List<String> portFlags() {
    boolean namesNone = Arrays.stream(ports).allMatch(port -> port == 0);
    if (namesNone || !usesNamedPorts() || settings.containsKey("listeners")) return List.of();
    for (int index = 0; index < count; index++) {
      if (ports[index] == ports[0] + index) continue;
      String problem = "Conclave's brokers need consecutive ports, but got " + Arrays.toString(ports) + ".";
      throw new ConclaveException("InvalidArgument", problem, null);
    }
    return List.of("--port=" + ports[0]);
  }
}
