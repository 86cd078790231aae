package conclave;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

/** Spring's EmbeddedKafkaBroker on a cluster of Conclave. */
public abstract class ConclaveBroker implements EmbeddedKafkaBroker {
  private static final Duration ASSIGNMENT_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(20);

  /** The declared topics, and those added later. */
  final Set<String> topics = ConcurrentHashMap.newKeySet();
  private int adminTimeoutSeconds = DEFAULT_ADMIN_TIMEOUT;

  ConclaveBroker() {}

  /** The faults and helpers of a broker that a test has got from Spring. */
  public static KafkaCluster clusterOf(EmbeddedKafkaBroker broker) {
    if (broker instanceof ConclaveBroker ours) return ours.cluster();
    String problem = "This broker is Apache Kafka. Add conclave-embedded-kafka to your test dependencies.";
    throw new ConclaveException("InvalidArgument", problem, null);
  }

  protected abstract KafkaCluster cluster();

  @Override
  public String getBrokersAsString() { return cluster().bootstrapServers(); }

  @Override
  public Set<String> getTopics() { return new HashSet<>(topics); }

  @Override
  public EmbeddedKafkaBroker adminTimeout(int seconds) {
    setAdminTimeout(seconds);
    return this;
  }

  public void setAdminTimeout(int seconds) { adminTimeoutSeconds = seconds; }

  public void doWithAdmin(java.util.function.Consumer<AdminClient> action) {
    doWithAdminFunction(admin -> {
      action.accept(admin);
      return null;
    });
  }

  public <T> T doWithAdminFunction(Function<AdminClient, T> action) {
    try (var admin = AdminClient.create(Map.<String, Object>of("bootstrap.servers", getBrokersAsString()))) {
      return action.apply(admin);
    }
  }

  @Override
  public void addTopics(String... names) { throwFirst(addTopicsWithResults(names)); }

  @Override
  public void addTopics(NewTopic... wanted) { throwFirst(addTopicsWithResults(wanted)); }

  @Override
  public Map<String, Exception> addTopicsWithResults(String... names) {
    int partitions = getPartitionsPerTopic();
    return create(Stream.of(names).distinct().map(name -> new NewTopic(name, partitions, count())).toList());
  }

  @Override
  public Map<String, Exception> addTopicsWithResults(NewTopic... wanted) {
    Set<String> known = getTopics();
    for (NewTopic topic : wanted) {
      if (known.contains(topic.name())) throw new IllegalArgumentException("topic already exists: " + topic);
      if (topic.replicationFactor() > count()) {
        throw new IllegalArgumentException(topic + " has a replication factor above the number of brokers.");
      }
    }
    return create(List.of(wanted));
  }

  @Override
  public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer) { consumeFromAllEmbeddedTopics(consumer, false); }

  @Override
  public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer, boolean seekToEnd) {
    consumeFromEmbeddedTopics(consumer, seekToEnd, getTopics().toArray(String[]::new));
  }

  @Override
  public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, String name) {
    consumeFromEmbeddedTopics(consumer, false, name);
  }

  @Override
  public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, boolean seekToEnd, String name) {
    consumeFromEmbeddedTopics(consumer, seekToEnd, name);
  }

  @Override
  public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, String... names) {
    consumeFromEmbeddedTopics(consumer, false, names);
  }

  @Override
  public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, boolean seekToEnd, String... names) {
    var unknown = new ArrayList<>(Arrays.asList(names));
    unknown.removeAll(getTopics());
    if (!unknown.isEmpty()) {
      throw new IllegalStateException(unknown + " are not in embedded topic list. Name them in topics, or add them.");
    }
    subscribe(consumer, List.of(names));
    if (seekToEnd) consumer.seekToEnd(consumer.assignment());
    else consumer.seekToBeginning(consumer.assignment());
    // A seek happens only when the position is needed.
    consumer.assignment().forEach(consumer::position);
  }

  /** Returns once the group has given out its partitions, even if this member has got none. */
  private static void subscribe(Consumer<?, ?> consumer, List<String> names) {
    var hasJoined = new AtomicBoolean();
    consumer.subscribe(names, new ConsumerRebalanceListener() {
      @Override
      public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}

      @Override
      public void onPartitionsAssigned(Collection<TopicPartition> partitions) { hasJoined.set(true); }
    });
    boolean isInTime = new Deadline(ASSIGNMENT_TIMEOUT).waitFor(() -> {
      consumer.poll(POLL);
      return hasJoined.get();
    });
    if (!isInTime) throw new IllegalStateException("The consumer was assigned no partitions of " + names + ".");
  }

  private short count() { return (short) cluster().bootstrapServers().split(",").length; }

  /** The value for a topic that was created is null. */
  private Map<String, Exception> create(List<NewTopic> wanted) {
    wanted.forEach(topic -> topics.add(topic.name()));
    var results = new HashMap<String, Exception>();
    doWithAdmin(admin -> admin.createTopics(wanted).values().forEach((name, done) -> results.put(name, errorOf(done))));
    return results;
  }

  private Exception errorOf(KafkaFuture<Void> creation) {
    try {
      creation.get(adminTimeoutSeconds, TimeUnit.SECONDS);
      return null;
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      return error;
    } catch (ExecutionException | TimeoutException error) {
      return error;
    }
  }

  private static void throwFirst(Map<String, Exception> results) {
    results.values().stream().filter(Objects::nonNull).findFirst().ifPresent(error -> {
      throw new KafkaException(error);
    });
  }
}
