package conclave.testcontainers;

import com.github.dockerjava.api.command.InspectContainerResponse;
import conclave.ConclaveContainer;
import java.util.Map;
import org.testcontainers.utility.DockerImageName;

/**
 * Stands in for both classes of this name in Testcontainers. The older one takes only Confluent's image, and the newer
 * one only Apache's, so the image tells which of them a test was written for.
 */
public class KafkaContainer extends ConclaveContainer<KafkaContainer> {
  /** The constants and the protected members are those of the older class. */
  public static final int KAFKA_PORT = 9093;
  public static final int ZOOKEEPER_PORT = 2181;
  public static final String DEFAULT_CLUSTER_ID = FIXED_CLUSTER_ID;
  private static final DockerImageName CONFLUENT = DockerImageName.parse("confluentinc/cp-kafka");
  private static final String BETWEEN_BROKERS = "BROKER://localhost:9092";
  private static final Map<String, String> OF_OLDER = Map.of("KAFKA_BROKER_ID", "1",
      "KAFKA_LISTENERS", "PLAINTEXT://0.0.0.0:9093,BROKER://0.0.0.0:9092",
      "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT");

  protected String externalZookeeperConnect;
  private final boolean isOlder;
  private boolean hasKraft;

  public KafkaContainer() {
    this(CONFLUENT.withTag("5.4.3"));
  }

  /** The older class takes only a version here. */
  public KafkaContainer(String image) {
    this(image.contains("/") ? DockerImageName.parse(image) : CONFLUENT.withTag(image));
  }

  public KafkaContainer(DockerImageName image) {
    this(image, image.isCompatibleWith(CONFLUENT));
  }

  private KafkaContainer(DockerImageName image, boolean isOlder) {
    super(image, isOlder ? KAFKA_PORT : 9092, isOlder ? OF_OLDER : variablesWithKraft());
    this.isOlder = isOlder;
  }

  @Override
  public String getBootstrapServers() {
    String servers = super.getBootstrapServers();
    return isOlder ? servers.replaceAll("[^,]+", "PLAINTEXT://$0") : servers;
  }

  public KafkaContainer withKraft() {
    hasKraft = true;
    return this;
  }

  public KafkaContainer withEmbeddedZookeeper() { return this; }

  public KafkaContainer withExternalZookeeper(String address) { throw refusal("withExternalZookeeper"); }

  public KafkaContainer withClusterId(String id) { return withEnv("CLUSTER_ID", id); }

  @Override
  protected void configure() {
    if (isOlder && hasKraft) configureKraft();
    else if (isOlder) configureZookeeper();
  }

  protected void configureKraft() { addOwnVariable("CLUSTER_ID", DEFAULT_CLUSTER_ID); }

  protected void configureZookeeper() { refuseIf(externalZookeeperConnect != null, "externalZookeeperConnect"); }

  /** No script runs, so a subclass that changes a part of it is refused. */
  @Override
  protected void containerIsStarting(InspectContainerResponse container) {
    refuseIf(!brokerAdvertisedListener(container).equals(BETWEEN_BROKERS), "brokerAdvertisedListener");
    if (hasKraft) refuseIf(!commandKraft().isEmpty(), "commandKraft");
    else refuseIf(!commandZookeeper().isEmpty(), "commandZookeeper");
  }

  protected String brokerAdvertisedListener(InspectContainerResponse container) { return BETWEEN_BROKERS; }

  protected String commandKraft() { return ""; }

  protected String commandZookeeper() { return ""; }
}
