package conclave;

import java.util.HashMap;
import java.util.Map;

/** A cluster that test classes use in turn. It keeps their tests apart, and their set-up. */
final class TestCluster {
  private static final String CLEAR_OPTION = "betweenTests = \"clear\" in @ConclaveTest";

  final ConclaveTest test;
  final KafkaCluster cluster;
  /** Null without Spring. */
  private final SpringClients spring;
  private final Runnable endApplication;
  /** For each class, the id under which the HTTP service remembers the baseline that the class has found. */
  private final Map<ClassScope, Long> scopeIds = new HashMap<>();
  private boolean hasHadClass;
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
    mayLackPositions = hasHadClass;
    hasHadClass = true;
    if (test.reset()) scopeIds.put(owner, Json.pick(Long.class, cluster.call("POST /v1/scopes", Map.of()), "id"));
  }

  synchronized void beginSetUp() {
    if (test.reset() && isUsed) empty(new TestReport(cluster, "", "set-up"));
  }

  synchronized void keepSetUp() {
    if (test.reset() && cluster.isRunning()) cluster.setBaseline();
    mayLackPositions = true;
  }

  synchronized TestReport beginTest(String name) {
    var report = new TestReport(cluster, test.traces(), name);
    // The first test of an application finds the cluster as the start has left it.
    if (test.reset() && (isUsed || !belongsToSpring())) empty(report);
    else report.beginUnchanged();
    if (test.reset() && belongsToSpring() && mayLackPositions) spring.awaitPositions();
    mayLackPositions = false;
    isUsed = true;
    report.mark(false);
    return report;
  }

  synchronized void leave(ClassScope owner, boolean hadSetUp) {
    isUsed = true;
    hasOutdatedSetUp |= hadSetUp;
    Long id = scopeIds.remove(owner);
    if (id != null && cluster.isRunning()) cluster.call("DELETE /v1/scopes/" + id, Map.of());
  }

  void end() {
    endApplication.run();
    cluster.close();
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
