import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;

/**
 * The cycle of one test with Kafka's Java client, on its default settings. Each line of input is
 * `BOOTSTRAP TOPIC MESSAGES GROUP_PROTOCOL`. It prints the milliseconds at the start and after each step.
 */
public class Cycle {
  static final Map<String, Admin> ADMINS = new HashMap<>();

  public static void main(String[] arguments) throws Exception {
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      var words = line.split(" ");
      System.out.println(run(words[0], words[1], Integer.parseInt(words[2]), words[3]));
    }
  }

  static List<Double> run(String bootstrap, String topic, int messages, String protocol) throws Exception {
    Map<String, Object> common = Map.of("bootstrap.servers", bootstrap);
    var admin = ADMINS.computeIfAbsent(bootstrap, unused -> Admin.create(common));
    var times = new ArrayList<Double>();
    Runnable mark = () -> times.add(System.nanoTime() / 1e6);
    mark.run();
    admin.createTopics(List.of(new NewTopic(topic, Optional.of(3), Optional.empty()))).all().get();
    mark.run();
    try (var producer = new KafkaProducer<>(common, new StringSerializer(), new StringSerializer())) {
      for (int number = 0; number < messages; number++) producer.send(new ProducerRecord<>(topic, "k" + number, "v"));
    }
    mark.run();
    var settings = new HashMap<>(common);
    settings.putAll(Map.of("group.id", topic, "group.protocol", protocol, "auto.offset.reset", "earliest"));
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      for (int read = 0; read < messages; read += consumer.poll(Duration.ofMillis(100)).count()) {
        if (System.nanoTime() / 1e6 - times.get(0) > 60_000) throw new IllegalStateException("messages are missing");
      }
      consumer.commitSync();
      mark.run();
    }
    mark.run();
    admin.deleteTopics(List.of(topic)).all().get();
    mark.run();
    return times;
  }
}
