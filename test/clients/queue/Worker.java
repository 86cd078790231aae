import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A worker of `queue.test.ts`, with Kafka's own share consumer. */
public class Worker {
  public static void main(String[] words) {
    var settings = Map.<String, Object>of(
        "bootstrap.servers", words[0], "group.id", "workers", "share.acknowledgement.mode", "explicit");
    var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of("jobs"));
    while (true) {
      var accepted = new ArrayList<ConsumerRecord<String, String>>();
      for (var message : consumer.poll(Duration.ofMillis(200))) {
        System.out.println("got " + message.value());
        boolean releases = message.offset() % 7 == 0 && message.deliveryCount().orElseThrow() == 1;
        consumer.acknowledge(message, releases ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
        if (!releases) accepted.add(message);
      }
      var confirmed = new HashSet<TopicPartition>();
      consumer.commitSync().forEach((partition, error) -> {
        if (error.isEmpty()) confirmed.add(partition.topicPartition());
      });
      for (var message : accepted) {
        if (confirmed.contains(new TopicPartition(message.topic(), message.partition()))) {
          System.out.println("confirmed " + message.value());
        }
      }
    }
  }
}
