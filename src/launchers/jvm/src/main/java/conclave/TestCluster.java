package conclave;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** A cluster that test classes use in turn. It keeps their tests apart, and their set-up. */
final class TestCluster {
  private static final String CLEAR_OPTION = "betweenTests = \"clear\" in @ConclaveTest";
  private static final String SHARING_WARNING = "conclave: WARNING: %s runs beside another test on one cluster, so "
      + "they see each other's messages. Remove @Execution(CONCURRENT) to keep them apart.%n";

  final ConclaveTest test;
  final KafkaCluster cluster;
  /** Null without Spring. */
  private final SpringClients spring;
  private final Runnable endApplication;
  /** For each class, the id under which the HTTP service remembers the baseline that the class has found. */
  private final Map<ClassScope, Long> scopeIds = new HashMap<>();
  /** The threads on which a test is running, or has had the cluster emptied. Concurrent tests share what is in it. */
  private final Set<Thread> testThreads = new HashSet<>();
  /** Adds to the baseline what has changed since the last call, or since the set-up began. */
  private Runnable endSetUp = () -> {};
  private boolean hasHadClass;
  private boolean hasNamedSharing;
  private boolean isUsed;
  private boolean hasOutdatedSetUp;
  /** A set-up may have added topics, and Spring 7 restarts the listeners of a cached context for its next class. */
  private boolean mayLackPositions;

  TestCluster(ConclaveTest test, KafkaCluster cluster) {
    this(test, cluster, null, () -> {});
  }

  TestCluster(ConclaveTest test, KafkaCluster cluster, SpringClients spring, Runnable endApplication) {
    this.test = test;
    this.cluster = cluster;
    this.spring = spring;
    this.endApplication = endApplication;
  }

  boolean belongsToSpring() { return spring != null; }

  synchronized void enter(ClassScope owner) {
    if (belongsToSpring() && !hasHadClass) {
      // The application has started, with its runners. What it has created must be there in every test.
      spring.awaitPositions();
      cluster.setBaseline();
    }
    if (test.reset() && !belongsToSpring() && hasHadClass && scopeIds.isEmpty() && test.keptTopics().length > 0) {
      // The kept topics' messages belong to the class that used the cluster before.
      cluster.clear(options -> options.keptTopics());
    }
    mayLackPositions = hasHadClass;
    hasHadClass = true;
    if (test.reset()) scopeIds.put(owner, Json.pick(Long.class, cluster.call("POST /v1/scopes", Map.of()), "id"));
  }

  synchronized void beginSetUp() {
    if (!test.reset()) return;
    endTest();
    if (isUsed && testThreads.isEmpty()) empty(new TestReport(cluster, "", "set-up"));
    noteState();
  }

  synchronized void keepSetUp() {
    if (test.reset() && cluster.isRunning()) {
      endSetUp.run();
      // The class may have further BeforeAll methods.
      noteState();
    }
    mayLackPositions = true;
  }

  /** Empties the cluster before the constructor of a test and before other extensions, so that what they send stays. */
  synchronized void prepareTest() {
    if (!test.reset() || belongsToSpring()) return;
    endTest();
    if (testThreads.isEmpty()) empty(new TestReport(cluster, test.traces(), "test"));
    testThreads.add(Thread.currentThread());
    isUsed = true;
  }

  synchronized TestReport beginTest(String name) {
    var report = new TestReport(cluster, test.traces(), name);
    if (testThreads.isEmpty()) {
      // The first test of an application finds the cluster as the start has left it.
      if (test.reset() && (isUsed || !belongsToSpring())) empty(report);
      else report.beginUnchanged();
    }
    if (test.reset()) testThreads.add(Thread.currentThread());
    if (testThreads.size() > 1 && !hasNamedSharing) {
      System.err.printf(SHARING_WARNING, name);
      hasNamedSharing = true;
    }
    if (test.reset() && belongsToSpring() && mayLackPositions) spring.awaitPositions();
    mayLackPositions = false;
    isUsed = true;
    report.mark(false);
    return report;
  }

  synchronized void endTest() { testThreads.remove(Thread.currentThread()); }

  synchronized void leave(ClassScope owner, boolean hadSetUp) {
    // JUnit does not report the end of a test whose instance another extension has failed to prepare.
    testThreads.clear();
    isUsed = true;
    hasOutdatedSetUp |= hadSetUp;
    Long id = scopeIds.remove(owner);
    if (id != null && cluster.isRunning()) cluster.call("DELETE /v1/scopes/" + id, Map.of());
  }

  void end() {
    endApplication.run();
    cluster.close();
  }

  private void noteState() {
    long id = Json.pick(Long.class, cluster.call("POST /v1/set-ups", Map.of()), "id");
    endSetUp = () -> cluster.call("POST /v1/set-ups/" + id + "/end", Map.of());
  }

  private void empty(TestReport next) {
    var members = Map.of("betweenTests", test.betweenTests(), "clearOption", CLEAR_OPTION);
    Runnable emptying = () -> next.begin(members).forEach(System.err::println);
    if (!belongsToSpring()) emptying.run();
    // A clear keeps the topics that connected clients use, also those that an earlier class has set up.
    else if (test.betweenTests().equals("reset") || hasOutdatedSetUp) spring.restartAllAround(emptying);
    else spring.restartStatefulAround(emptying);
    isUsed = false;
    hasOutdatedSetUp = false;
  }
}
