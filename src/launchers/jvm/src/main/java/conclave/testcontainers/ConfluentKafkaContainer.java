package conclave.testcontainers;

import conclave.ConclaveContainer;
import org.testcontainers.utility.DockerImageName;

/** Stands in for the class of this name in Testcontainers. */
public class ConfluentKafkaContainer extends ConclaveContainer<ConfluentKafkaContainer> {
  public ConfluentKafkaContainer(String image) {
    this(DockerImageName.parse(image));
  }

  public ConfluentKafkaContainer(DockerImageName image) {
    super(image, 9092);
  }
}
