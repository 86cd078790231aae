import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

/** A service of `services.ts`, with Kafka's own clients. */
public class Billing {
  public static void main(String[] words) {
    var producer = new KafkaProducer<>(
        Map.<String, Object>of("bootstrap.servers", words[0]), new StringSerializer(), new StringSerializer());
    var consumer = new KafkaConsumer<>(
        Map.<String, Object>of("bootstrap.servers", words[0], "group.id", "billing"),
        new StringDeserializer(),
        new StringDeserializer());
    consumer.subscribe(List.of("orders"), new ConsumerRebalanceListener() {
      public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        System.out.println("assigned " + partitions);
      }

      public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
    });
    while (true) {
      try {
        for (var order : consumer.poll(Duration.ofMillis(100))) {
          producer.send(new ProducerRecord<>("bills", order.key(), order.value()), (written, error) -> {
            if (error != null) System.out.println("error " + error);
          });
        }
      } catch (KafkaException error) {
        System.out.println("error " + error);
      }
    }
  }
}
