package conclave.testcontainers;

import conclave.ConclaveContainer;
import java.util.List;
import org.springframework.boot.kafka.autoconfigure.KafkaConnectionDetails;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;

/** Serves ServiceConnection in Spring Boot 4. The package of KafkaConnectionDetails differs between releases. */
final class Boot4Connection extends ContainerConnectionDetailsFactory<ConclaveContainer<?>, KafkaConnectionDetails> {
  @Override
  protected KafkaConnectionDetails getContainerConnectionDetails(
      ContainerConnectionSource<ConclaveContainer<?>> source) {
    return new Details(source);
  }

  private static final class Details extends ContainerConnectionDetails<ConclaveContainer<?>>
      implements KafkaConnectionDetails {
    Details(ContainerConnectionSource<ConclaveContainer<?>> source) {
      super(source);
    }

    @Override
    public List<String> getBootstrapServers() { return List.of(getContainer().getBootstrapServers().split(",")); }

    @Override
    public SslBundle getSslBundle() { return null; }
  }
}
