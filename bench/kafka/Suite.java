import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.*;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

/**
 * A service that turns orders into bills, and tests of it, with Kafka's Java client. The service commits after its
 * work, and all other settings are the defaults. All clients stay connected.
 * Each line of input is `STEP BOOTSTRAP`, and `done` is printed after the step.
 */
public class Suite {
  static final int PARTITIONS = 3;
  static final Duration POLL = Duration.ofMillis(100);
  static final long TIMEOUT_NS = Duration.ofMinutes(1).toNanos();

  final Map<String, Object> common;
  final Admin admin;
  final Producer<String, String> orders;
  final Consumer<String, String> bills;
  int tests;

  public static void main(String[] arguments) throws Exception {
    var suites = new HashMap<String, Suite>();
    var input = new BufferedReader(new InputStreamReader(System.in));
    try {
      for (String line; (line = input.readLine()) != null; ) {
        var words = line.split(" ");
        Suite.class.getDeclaredMethod(words[0]).invoke(suites.computeIfAbsent(words[1], Suite::new));
        System.out.println("done");
      }
    } catch (Exception error) {
      error.printStackTrace();
    }
    System.exit(1); // the services would keep the JVM alive
  }

  Suite(String bootstrap) {
    common = Map.of("bootstrap.servers", bootstrap);
    admin = Admin.create(common);
    orders = producer();
    bills = consumer(Map.of());
  }

  void start() throws Exception {
    var topics = Stream.of("orders", "bills")
        .map(name -> new NewTopic(name, Optional.of(PARTITIONS), Optional.empty()));
    admin.createTopics(topics.toList()).all().get();
    bills.assign(partitionsOf("bills").toList());
    new Thread(this::serve).start();
  }

  void serve() {
    var producer = producer();
    var consumer = consumer(Map.of("group.id", "billing", "enable.auto.commit", false));
    consumer.subscribe(List.of("orders"));
    while (true) {
      var polled = consumer.poll(POLL);
      if (polled.isEmpty()) continue;
      for (var order : polled) {
        producer.send(new ProducerRecord<>("bills", order.partition(), order.key(), order.value()));
      }
      producer.flush();
      consumer.commitSync();
    }
  }

  /** Deletes all messages of both topics. */
  void empty() throws Exception {
    var all = Stream.concat(partitionsOf("orders"), partitionsOf("bills"));
    var ends = all.collect(Collectors.toMap(each -> each, each -> RecordsToDelete.beforeOffset(-1)));
    admin.deleteRecords(ends).all().get();
  }

  /** Sends an order to each partition, and demands exactly their bills. */
  void test() {
    tests++;
    var sent = IntStream.range(0, PARTITIONS).mapToObj(partition -> tests + "." + partition).toList();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      orders.send(new ProducerRecord<>("orders", partition, null, sent.get(partition)));
    }
    orders.flush();
    var billed = new ArrayList<String>();
    for (long start = System.nanoTime(); billed.size() < PARTITIONS && System.nanoTime() - start < TIMEOUT_NS; ) {
      bills.poll(POLL).forEach(bill -> billed.add(bill.value()));
    }
    Collections.sort(billed);
    if (!billed.equals(sent)) throw new IllegalStateException("the orders " + sent + " got the bills " + billed);
  }

  static Stream<TopicPartition> partitionsOf(String topic) {
    return IntStream.range(0, PARTITIONS).mapToObj(number -> new TopicPartition(topic, number));
  }

  Producer<String, String> producer() {
    return new KafkaProducer<>(common, new StringSerializer(), new StringSerializer());
  }

  /** It begins with the earliest message, since the first test does not wait for it. */
  Consumer<String, String> consumer(Map<String, Object> given) {
    var settings = new HashMap<>(common);
    settings.putAll(given);
    settings.put("auto.offset.reset", "earliest");
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }
}
