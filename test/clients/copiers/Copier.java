import java.time.Duration;
import java.util.*;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

/** A service of `copiers.ts`, with Kafka's own clients. */
public class Copier implements ConsumerRebalanceListener {
  final Producer<String, String> producer;
  final Consumer<String, String> consumer;
  final String output;
  final int longestMs;

  public static void main(String[] words) {
    for (String route : Arrays.copyOfRange(words, 2, words.length)) {
      new Thread(() -> new Copier(words[0], Integer.parseInt(words[1]), route.split(":")).serve()).start();
    }
  }

  Copier(String servers, int longestMs, String[] route) {
    var settings = new HashMap<String, Object>();
    settings.putAll(Map.of("bootstrap.servers", servers, "client.id", route[3], "metadata.max.age.ms", 500));
    producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    settings.putAll(Map.of("group.id", route[0], "auto.offset.reset", route[4], "enable.auto.commit", false));
    consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(route[1]), this);
    output = route[2];
    this.longestMs = longestMs;
  }

  void serve() {
    while (true) {
      try {
        var messages = consumer.poll(Duration.ofMillis(100));
        for (var message : messages) System.out.println("received " + message.value());
        for (var message : messages) copy(message.value());
        // Without an argument, the commit would leave out a partition whose position is being validated.
        if (!messages.isEmpty()) consumer.commitSync(messages.nextOffsets());
      } catch (KafkaException | InterruptedException error) {
        System.out.println("noticed " + error.getClass().getSimpleName());
      }
    }
  }

  void copy(String value) throws InterruptedException {
    Thread.sleep((long) (Math.pow(Math.random(), 4) * longestMs));
    while (true) {
      try {
        producer.send(new ProducerRecord<>(output, 0, null, "copy of " + value)).get();
        System.out.println("copied " + value);
        return;
      } catch (ExecutionException error) {
        System.out.println("noticed " + error.getCause().getClass().getSimpleName());
      }
    }
  }

  public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
    System.out.println("noticed a rebalance");
  }

  public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
}
