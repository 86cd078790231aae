import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.serialization.*;

/**
 * A service that copies payments into a ledger exactly once, and its test. It uses the consumer protocol of Kafka 4.
 * The argument names a bug.
 */
public class Ledger {
  static final List<String> PAYMENTS = List.of("a", "b", "c", "d", "e", "f");

  /** Runs until it has read all payments. */
  static void serve(String bug) {
    var producer = transactionalProducer();
    try (var consumer = consumer("ledger")) {
      consumer.subscribe(List.of("payments"));
      while (!hasReadAll(consumer)) {
        var records = consumer.poll(Duration.ofMillis(50));
        if (records.isEmpty()) continue;
        try {
          producer.beginTransaction();
          for (var record : records) producer.send(new ProducerRecord<>("ledger", record.key(), record.value()));
          producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
          producer.commitTransaction();
        } catch (KafkaException error) {
          System.out.println("the transaction has failed: " + error);
          producer.close(Duration.ZERO);
          producer = transactionalProducer();
          if (!bug.equals("does-not-rewind")) rewind(consumer);
        }
      }
    }
    producer.close();
  }

  /** The consumer's own thread changes the assignment at any time. */
  static void rewind(Consumer<String, String> consumer) {
    var partitions = consumer.assignment();
    Map<TopicPartition, OffsetAndMetadata> committed;
    try {
      committed = consumer.committed(partitions);
    } catch (UnknownMemberIdException evicted) {
      // The consumer has not noticed yet. As a new member it begins at the committed offsets.
      consumer.unsubscribe();
      consumer.subscribe(List.of("payments"));
      return;
    }
    for (var partition : partitions) {
      var offset = committed.get(partition);
      try {
        consumer.seek(partition, offset == null ? 0 : offset.offset());
      } catch (IllegalStateException revoked) {
        // Its next owner begins at the committed offset.
      }
    }
  }

  public static void main(String[] words) throws Exception {
    try (var admin = Admin.create(settings("test")); var producer = producer(settings("test"))) {
      var topics = List.of(new NewTopic("payments", 3, (short) 3), new NewTopic("ledger", 3, (short) 3));
      admin.createTopics(topics).all().get();
      for (var payment : PAYMENTS) producer.send(new ProducerRecord<>("payments", payment, payment));
    }
    serve(words.length > 0 ? words[0] : "");
    var entries = new ArrayList<String>();
    try (var consumer = consumer("test");
        var plain = new KafkaConsumer<>(settings("test"), new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(0, 1, 2).stream().map(number -> new TopicPartition("ledger", number)).toList());
      // A commit returns before its markers are written, so the end of what is committed may still rise.
      var ends = plain.endOffsets(consumer.assignment());
      while (!isAtEnd(consumer, ends)) {
        consumer.poll(Duration.ofMillis(50)).forEach(record -> entries.add(record.value()));
      }
    }
    Collections.sort(entries);
    if (!entries.equals(PAYMENTS)) throw new AssertionError("the ledger has " + entries);
  }

  /** With the consumer protocol, `endOffsets` does not repeat a request whose broker has died. */
  static boolean hasReadAll(Consumer<String, String> consumer) {
    try {
      return isAtEnd(consumer, consumer.endOffsets(consumer.assignment()));
    } catch (RetriableException error) {
      System.out.println("the ends are unknown: " + error);
      return false;
    }
  }

  static boolean isAtEnd(Consumer<String, String> consumer, Map<TopicPartition, Long> ends) {
    try {
      return ends.size() == 3 && ends.keySet().stream().allMatch(each -> consumer.position(each) >= ends.get(each));
    } catch (IllegalStateException revoked) {
      return false;
    }
  }

  static Map<String, Object> settings(String clientId) {
    return new HashMap<>(Map.of("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"), "client.id", clientId));
  }

  static Producer<String, String> producer(Map<String, Object> settings) {
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  static Producer<String, String> transactionalProducer() {
    var settings = settings("ledger");
    settings.put("transactional.id", "ledger");
    var producer = producer(settings);
    producer.initTransactions();
    return producer;
  }

  static Consumer<String, String> consumer(String name) {
    var settings = settings(name);
    settings.putAll(Map.of("group.id", name, "group.protocol", "consumer", "isolation.level", "read_committed"));
    settings.putAll(Map.of("auto.offset.reset", "earliest", "enable.auto.commit", false, "fetch.max.wait.ms", 50));
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }
}
