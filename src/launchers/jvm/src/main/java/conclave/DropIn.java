package conclave;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** The cluster that stands in for Spring's embedded broker, for a container, or for the Dev Services of Quarkus. */
final class DropIn {
  final KafkaCluster cluster;

  private DropIn(KafkaCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Starts a cluster, or borrows that of conclave run or drill.
   *
   * @param flags what the test has asked for
   * @param settings of the brokers, which the test has asked for too
   * @param defaults flags for the defaults of the original, which do not apply to a borrowed cluster
   */
  static DropIn start(List<String> flags, Map<String, String> settings, List<String> defaults) {
    var words = new ArrayList<String>();
    boolean borrows = !System.getenv().getOrDefault("CONCLAVE_TEST_CLUSTER", "").isEmpty();
    if (!borrows) words.addAll(defaults);
    words.addAll(flags);
    if (borrows) settings.forEach((name, value) -> words.add("--set=" + name + "=" + value));
    var started = new DropIn(borrows || settings.isEmpty() ? launch(words) : launchWithFile(words, settings));
    DropInReports.add(started);
    return started;
  }

  void stop() {
    DropInReports.remove(this);
    cluster.close();
  }

  private static KafkaCluster launch(List<String> words) {
    return KafkaCluster.start(options -> options.arguments(words.toArray(String[]::new)));
  }

  /** Kafka ignores names that it does not know. Conclave does so in a file, but refuses them in a flag. */
  private static KafkaCluster launchWithFile(List<String> words, Map<String, String> settings) {
    var properties = new Properties();
    properties.putAll(settings);
    try {
      Path file = Files.createTempFile("conclave-", ".properties");
      try (var output = Files.newOutputStream(file)) {
        properties.store(output, null);
        // A preferred setting would count before the file.
        settings.keySet().forEach(name -> words.removeIf(word -> word.startsWith("--prefer=" + name + "=")));
        words.add("--config=" + file);
        return launch(words);
      } finally {
        Files.delete(file);
      }
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
