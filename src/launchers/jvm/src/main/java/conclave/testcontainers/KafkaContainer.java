package conclave.testcontainers;

import conclave.ConclaveContainer;
import org.testcontainers.utility.DockerImageName;

/**
 * Stands in for both classes of this name in Testcontainers. The older one takes only Confluent's image, and the newer
 * one only Apache's, so the image tells which of them a test was written for.
 */
public class KafkaContainer extends ConclaveContainer<KafkaContainer> {
  /** Of the older class. */
  public static final int KAFKA_PORT = 9093;
  private static final DockerImageName CONFLUENT = DockerImageName.parse("confluentinc/cp-kafka");

  private final boolean isOlder;

  public KafkaContainer() {
    this(CONFLUENT);
  }

  /** The older class takes only a version here. */
  public KafkaContainer(String image) {
    this(image.contains("/") ? DockerImageName.parse(image) : CONFLUENT.withTag(image));
  }

  public KafkaContainer(DockerImageName image) {
    super(image, image.isCompatibleWith(CONFLUENT) ? KAFKA_PORT : 9092);
    isOlder = image.isCompatibleWith(CONFLUENT);
  }

  @Override
  public String getBootstrapServers() {
    String servers = super.getBootstrapServers();
    return isOlder ? servers.replaceAll("[^,]+", "PLAINTEXT://$0") : servers;
  }

  public KafkaContainer withKraft() { return this; }

  public KafkaContainer withEmbeddedZookeeper() { return this; }

  public KafkaContainer withExternalZookeeper(String address) { throw refusal("withExternalZookeeper"); }

  public KafkaContainer withClusterId(String id) { return withEnv("CLUSTER_ID", id); }
}
