package conclave;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Starts the clusters of annotated classes, hands them from class to class, and ends those that nobody needs. */
final class Clusters {
  /** How many unused clusters with a Spring context or with kept state stay while the coming classes are unknown. */
  private static final int SPARE = 3;
  /** The clusters, each with the classes that use it and their threads. The most recently taken is last. */
  private static final Map<TestCluster, Map<ClassScope, Thread>> USERS = new LinkedHashMap<>();
  private static final Object KEPT_STATE = new Object();
  /** The annotations of the classes that have not finished. Null if the runner does not reveal them. */
  private static Set<ConclaveTest> coming;

  private Clusters() {}

  static synchronized void expect(Set<ConclaveTest> annotations) {
    coming = annotations;
  }

  /** For a class without Spring. Classes with equal annotations get the same cluster, unless they run in parallel. */
  static TestCluster take(ConclaveTest test, ClassScope user) {
    // Parallel classes with reset = false share their cluster, so the second one waits for the start.
    synchronized (test.reset() ? user : KEPT_STATE) {
      return takeRunning(test, user).orElseGet(() -> take(new TestCluster(test, start(test, text -> text)), user));
    }
  }

  static synchronized TestCluster take(TestCluster cluster, ClassScope user) {
    var users = USERS.containsKey(cluster) ? USERS.remove(cluster) : new HashMap<ClassScope, Thread>();
    users.put(user, user.thread);
    USERS.put(cluster, users);
    return cluster;
  }

  private static synchronized Optional<TestCluster> takeRunning(ConclaveTest test, ClassScope user) {
    return USERS.keySet().stream()
        .filter(known -> known.test.equals(test) && !known.belongsToSpring() && known.cluster.isRunning())
        .filter(known -> !test.reset() || isOnlyUsedOn(known, user.thread))
        // A nested class needs the set-up of the classes around it.
        .max(Comparator.comparing(known -> !isUnused(known)))
        .map(known -> take(known, user));
  }

  static synchronized void release(TestCluster cluster, ClassScope user) {
    if (USERS.containsKey(cluster)) USERS.get(cluster).remove(user);
    if (cluster.cluster.isGiven()) IdleContexts.add(cluster, () -> end(known -> known == cluster && isUnused(known)));
  }

  static KafkaCluster start(ConclaveTest test, UnaryOperator<String> resolve) {
    if (!test.reset() && !test.betweenTests().equals("reset")) {
      String problem = "reset = false leaves the cluster as it is between tests. Remove either that or betweenTests.";
      throw new ConclaveException("InvalidArgument", problem, null);
    }
    if (test.reset() && test.betweenTests().equals("reset") && test.keptTopics().length > 0) {
      String advice = "Set betweenTests = \"clear\", or pass them to waitForIdle.";
      throw new ConclaveException("InvalidArgument", "A reset also empties keptTopics. " + advice, null);
    }
    String[] words = flagsOf(test, resolve);
    // The new class borrows the cluster of conclave run or drill next.
    end(known -> known.cluster.isGiven() && !known.belongsToSpring() && isOnlyUsedOn(known, Thread.currentThread()));
    endUnwanted();
    try {
      return KafkaCluster.start(options -> options.arguments(words).betweenTests(test.betweenTests()));
    } catch (ConclaveException error) {
      // An unused cluster may have the port, or be the only one that a drill lends.
      if (!end(Clusters::isUnused)) throw error;
      return start(test, resolve);
    }
  }

  static void endUnwanted() {
    end(known -> isUnused(known) && !(coming == null ? spares().contains(known) : coming.contains(known.test)));
  }

  /** Returns whether one has ended. They end outside the lock, since Spring starts a cluster under its own lock. */
  private static boolean end(Predicate<TestCluster> shouldEnd) {
    List<TestCluster> ending;
    synchronized (Clusters.class) {
      USERS.keySet().removeIf(known -> !known.cluster.isRunning());
      ending = USERS.keySet().stream().filter(shouldEnd).toList();
      ending.forEach(USERS::remove);
    }
    ending.forEach(TestCluster::end);
    return !ending.isEmpty();
  }

  private static List<TestCluster> spares() {
    var latestFirst = new ArrayList<>(USERS.keySet());
    Collections.reverse(latestFirst);
    return latestFirst.stream().filter(known -> known.belongsToSpring() || !known.test.reset()).limit(SPARE).toList();
  }

  private static boolean isUnused(TestCluster cluster) { return USERS.get(cluster).isEmpty(); }

  /** Its users, if any, are the classes around the present one. */
  private static boolean isOnlyUsedOn(TestCluster cluster, Thread thread) {
    return USERS.get(cluster).values().stream().allMatch(thread::equals);
  }

  private static String[] flagsOf(ConclaveTest test, UnaryOperator<String> resolve) {
    var words = new ArrayList<>(List.of("--prefer=num.partitions=2"));
    if (test.partitions() != 0) words.add("--set=num.partitions=" + test.partitions());
    if (test.brokers() != 0) words.add("--brokers=" + test.brokers());
    if (!test.strict()) words.add("--no-strict");
    if (test.schemaRegistry()) words.add("--schema-registry");
    if (!test.schemas().isEmpty()) words.add("--schemas=" + resolve.apply(test.schemas()));
    for (String topic : test.topics()) words.add("--topic=" + resolve.apply(topic));
    if (test.quietMs() != -1) words.add("--quiet-for=" + test.quietMs() + "ms");
    for (String topic : test.keptTopics()) words.add("--kept-topic=" + resolve.apply(topic));
    for (String group : test.waitForCommits()) words.add("--wait-for-commits=" + resolve.apply(group));
    Stream.of(test.brokerProperties()).map(resolve).filter(line -> !line.isBlank())
        .forEach(line -> words.add("--set=" + line));
    words.addAll(List.of(test.arguments()));
    return words.toArray(String[]::new);
  }
}
