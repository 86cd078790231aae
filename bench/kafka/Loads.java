import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.*;

/**
 * The loads of Kafka's Java client, in one JVM that stays warm. Each line of input is
 * `LOAD BOOTSTRAP TOPIC RUN_MS BULK_MESSAGES`. It prints `begin` once the clients are connected, and `end COUNT RATE`
 * with the messages or steps, and how many that is a second.
 */
public class Loads {
  static final int BULK_BYTES = 1024, SMALL_BYTES = 100, JSON_VALUES = 10_000, READS = 5, SHARED_READS = 3;
  static final Duration POLL = Duration.ofSeconds(1);

  interface Step {
    void take(int number) throws Exception;
  }

  final String bootstrap, topic;
  final long runNs;
  final int bulkMessages;

  Loads(String[] words) {
    bootstrap = words[1];
    topic = words[2];
    runNs = Long.parseLong(words[3]) * 1_000_000;
    bulkMessages = Integer.parseInt(words[4]);
  }

  public static void main(String[] arguments) throws Exception {
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      var words = line.split(" ");
      Loads.class.getDeclaredMethod(words[0]).invoke(new Loads(words));
      System.out.println("closed");
    }
  }

  void produce() throws Exception {
    produceInBulk("none", List.of(new byte[BULK_BYTES]));
  }

  void produceLz4() throws Exception {
    produceInBulk("lz4", jsonValues());
  }

  void produceZstd() throws Exception {
    produceInBulk("zstd", jsonValues());
  }

  /** Events of about 200 bytes, whose random ids compress as badly as real ones. */
  static List<byte[]> jsonValues() {
    var event = """
        {"event":"%s","session":"%s","type":"page-viewed","path":"/articles/%d","language":"en-GB",\
        "referrer":"/search","millis":%d}""";
    return IntStream.range(0, JSON_VALUES)
        .mapToObj(number -> event.formatted(UUID.randomUUID(), new UUID(0, number % 40), number % 300, number))
        .map(String::getBytes)
        .toList();
  }

  void produceInBulk(String compression, List<byte[]> values) throws Exception {
    try (var producer = producer(Map.of("compression.type", compression))) {
      var messages = values.stream().map(value -> new ProducerRecord<byte[], byte[]>(topic, value)).toList();
      var failure = new AtomicReference<Exception>();
      producer.send(messages.getFirst()).get();
      repeat(bulkMessages, 1, Long.MAX_VALUE, number -> {
        for (int sent = 0; sent < bulkMessages; sent++) {
          producer.send(messages.get(sent % messages.size()), (place, error) -> failure.compareAndSet(null, error));
        }
        producer.flush();
      });
      if (failure.get() != null) throw failure.get();
    }
  }

  /** Reads what `produce` has written. Each reading has a consumer of its own, which has fetched nothing yet. */
  void consume() throws Exception {
    var consumers = Stream.generate(() -> consumer(Consumer::seekToBeginning)).limit(READS).toList();
    repeat(bulkMessages, READS, Long.MAX_VALUE, number -> {
      for (int read = 0; read < bulkMessages; ) read += consumers.get(number).poll(POLL).count();
    });
    consumers.forEach(Consumer::close);
  }

  /** The same through share groups. Each has had its first messages before it is measured, since Kafka assigns late. */
  void share() throws Exception {
    var consumers = new ArrayList<ShareConsumer<byte[], byte[]>>();
    for (int number = 0; number < SHARED_READS; number++) consumers.add(shareConsumer(topic + "-" + number));
    int[] read = new int[SHARED_READS];
    while (IntStream.of(read).anyMatch(count -> count == 0)) {
      for (int number = 0; number < SHARED_READS; number++) {
        if (read[number] == 0) read[number] = consumers.get(number).poll(Duration.ofMillis(50)).count();
      }
    }
    repeat(bulkMessages, SHARED_READS, Long.MAX_VALUE, number -> {
      while (read[number] < bulkMessages) read[number] += consumers.get(number).poll(POLL).count();
      consumers.get(number).commitSync();
    });
    consumers.forEach(ShareConsumer::close);
  }

  void sendOne() throws Exception {
    try (var producer = producer(Map.of("linger.ms", 0))) {
      repeatForAWhile(number -> producer.send(small(0)).get());
    }
  }

  void passOn() throws Exception {
    try (var producer = producer(Map.of("linger.ms", 0)); var consumer = consumer(Consumer::seekToEnd)) {
      int partitions = consumer.assignment().size();
      repeatForAWhile(number -> {
        producer.send(small(number % partitions));
        while (consumer.poll(POLL).isEmpty()) continue;
      });
    }
  }

  void commit() throws Exception {
    try (var consumer = consumer(Consumer::seekToEnd)) {
      repeatForAWhile(number ->
          consumer.commitSync(Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(number))));
    }
  }

  void transact() throws Exception {
    try (var producer = producer(Map.of("linger.ms", 0, "transactional.id", "bench"))) {
      producer.initTransactions();
      repeatForAWhile(number -> {
        producer.beginTransaction();
        // With linger.ms=0, client 4.4 can otherwise send EndTxn before the transaction's only record.
        producer.send(small(1)).get();
        producer.commitTransaction();
      });
    }
  }

  /** The first step opens the connections, and is not measured. */
  void repeatForAWhile(Step step) throws Exception {
    step.take(0);
    repeat(1, Integer.MAX_VALUE, runNs, number -> step.take(number + 1));
  }

  /** The rate is that of the median step, which a pause of the machine does not change. */
  static void repeat(int messagesOfStep, int maxSteps, long maxNs, Step step) throws Exception {
    System.out.println("begin");
    var times = new ArrayList<Long>();
    for (long now = System.nanoTime(), start = now; now - start < maxNs && times.size() < maxSteps; ) {
      long before = now;
      step.take(times.size());
      times.add((now = System.nanoTime()) - before);
    }
    Collections.sort(times);
    System.out.println("end " + times.size() * messagesOfStep + " "
        + 1e9 * messagesOfStep / times.get(times.size() / 2));
  }

  ProducerRecord<byte[], byte[]> small(int partition) {
    return new ProducerRecord<>(topic, partition, null, new byte[SMALL_BYTES]);
  }

  Producer<byte[], byte[]> producer(Map<String, Object> given) {
    var settings = new HashMap<>(given);
    settings.put("bootstrap.servers", bootstrap);
    return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  ShareConsumer<byte[], byte[]> shareConsumer(String group) throws Exception {
    try (var admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      var change = new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
      admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), List.of(change)))
          .all().get();
    }
    var settings = Map.<String, Object>of("bootstrap.servers", bootstrap, "group.id", group);
    var consumer = new KafkaShareConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    consumer.subscribe(List.of(topic));
    return consumer;
  }

  /** It has all partitions, is connected to their leaders, and knows its offsets. */
  Consumer<byte[], byte[]> consumer(BiConsumer<Consumer<byte[], byte[]>, Set<TopicPartition>> seek) {
    var settings = Map.<String, Object>of(
        "bootstrap.servers", bootstrap, "group.id", "bench", "enable.auto.commit", false);
    var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    var numbers = IntStream.range(0, consumer.partitionsFor(topic).size());
    consumer.assign(numbers.mapToObj(number -> new TopicPartition(topic, number)).toList());
    seek.accept(consumer, consumer.assignment());
    consumer.assignment().forEach(consumer::position);
    return consumer;
  }
}
