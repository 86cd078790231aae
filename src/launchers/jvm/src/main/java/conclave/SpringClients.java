package conclave;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.util.ClassUtils;

/** Takes the Kafka clients of a Spring context from one test to the next. */
final class SpringClients {
  private static final boolean HAS_KAFKA = isPresent("org.springframework.kafka.core.KafkaTemplate");
  private static final boolean HAS_STREAMS = HAS_KAFKA && isPresent("org.apache.kafka.streams.KafkaStreams");
  private static final Duration POSITIONS_TIMEOUT = Duration.ofSeconds(20);
  /** A consumer needs up to half a second to close. A client that takes much longer is probably held by a fault. */
  private static final Duration USUAL_STOP = Duration.ofMillis(1500);

  private final SingletonBeanRegistry registry;
  private final KafkaCluster cluster;
  private final Set<String> everReady = new HashSet<>();
  /** Clients that have never been ready, perhaps because they read another cluster. They delay only one test. */
  private final Set<String> givenUp = new HashSet<>();

  SpringClients(SingletonBeanRegistry registry, KafkaCluster cluster) {
    this.registry = registry;
    this.cluster = cluster;
  }

  void awaitPositions() {
    awaitPositions(running(beans()));
  }

  private void awaitPositions(List<SpringClient> clients) {
    for (SpringClient client : clients) {
      if (givenUp.contains(client.name())) continue;
      try {
        client.awaitPositions(new Deadline(POSITIONS_TIMEOUT));
        everReady.add(client.name());
      } catch (ConclaveException error) {
        if (!error.code().equals("Timeout")) throw error;
        if (!everReady.contains(client.name())) givenUp.add(client.name());
        note(client, "is not ready, and may miss the first messages of the test", error);
      }
    }
  }

  void restartAllAround(Runnable emptying) {
    List<Object> beans = beans();
    restartAround(emptying, running(beans), HAS_KAFKA ? SpringProducers.closersIn(beans) : List.of());
  }

  void restartStatefulAround(Runnable emptying) {
    restartAround(emptying, running(beans()).stream().filter(SpringClient::hasState).toList(), List.of());
  }

  private void restartAround(Runnable emptying, List<SpringClient> clients, List<Runnable> producerClosers) {
    try {
      // A listener may write until it has stopped.
      var stopped = inParallel(clients.stream().map(client -> () -> attempt(client, "did not stop", client::stop)))
          .thenCompose(done -> inParallel(producerClosers.stream()));
      if (!new Deadline(USUAL_STOP).waitFor(stopped::isDone)) cluster.clear();
      stopped.join();
      emptying.run();
    } finally {
      clients.forEach(client -> attempt(client, "did not start again", client::start));
    }
    awaitPositions(clients);
  }

  /** Only the beans that exist, so that lazy ones stay lazy. */
  private List<Object> beans() {
    return Stream.of(registry.getSingletonNames()).map(registry::getSingleton).filter(Objects::nonNull).toList();
  }

  private List<SpringClient> running(List<Object> beans) {
    var clients = new ArrayList<SpringClient>();
    // Streams comes first, since it may create topics that listeners read.
    if (HAS_STREAMS) clients.addAll(SpringStreams.runningIn(beans, cluster));
    if (HAS_KAFKA) clients.addAll(SpringListeners.runningIn(beans, cluster));
    return clients;
  }

  /** Each task gets its own thread, since the tasks wait and do not compute. */
  static CompletableFuture<Void> inParallel(Stream<Runnable> tasks) {
    var running = tasks.map(task -> CompletableFuture.runAsync(task, SpringClients::startThread));
    return CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new));
  }

  private static void startThread(Runnable task) {
    Thread.ofPlatform().daemon().name("conclave stop").start(task);
  }

  /** A client that fails must not keep the others from running, or fail tests that do not need it. */
  private static void attempt(SpringClient client, String failure, Runnable action) {
    try {
      action.run();
    } catch (RuntimeException error) {
      note(client, failure, error);
    }
  }

  private static void note(SpringClient client, String what, RuntimeException error) {
    System.err.println("conclave: " + client.name() + " " + what + ": " + error.getMessage());
  }

  private static boolean isPresent(String className) {
    return ClassUtils.isPresent(className, SpringClients.class.getClassLoader());
  }
}
