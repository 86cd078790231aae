import conclave.KafkaCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** The two verbs of the table. */
record Scenario(String name) {
  static volatile KafkaCluster cluster;
  private static KafkaProducer<String, String> client;

  synchronized void leave(String word) {
    cluster.topic("orders").send(word);
    if (!words().contains(word)) cluster.createTopic(name + "." + word);
  }

  void look(String step) {
    var seen = new ArrayList<>(words());
    seen.add("|");
    cluster.topic("orders").messages().forEach(message -> seen.add(message.value()));
    String line = name + "\t" + step + "\t" + String.join(" ", seen) + "\n";
    try {
      Files.writeString(Path.of(System.getenv("SCENARIO_JOURNAL")), line, StandardOpenOption.APPEND);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  void writeAndStay() throws Exception {
    var text = new StringSerializer();
    client = new KafkaProducer<>(Map.of("bootstrap.servers", cluster.bootstrapServers()), text, text);
    client.send(new ProducerRecord<>(name + ".left", "left")).get();
  }

  static void disconnect() throws InterruptedException {
    client.close();
    while (cluster.clients().stream().anyMatch(each -> !each.connections().isEmpty())) Thread.sleep(10);
  }

  private List<String> words() {
    return cluster.listTopics().stream()
        .map(topic -> topic.name())
        .filter(topic -> topic.startsWith(name + "."))
        .map(topic -> topic.substring(name.length() + 1))
        .sorted()
        .toList();
  }
}
