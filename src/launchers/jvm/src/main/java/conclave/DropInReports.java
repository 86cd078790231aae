package conclave;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Reports on the drop-ins when a test fails. Their tests have no annotation of ours, so the runner tells us. */
final class DropInReports {
  private static final List<DropIn> RUNNING = new ArrayList<>();
  /** The drop-ins that the present class has started, or that its Spring context uses. */
  private static final Set<DropIn> OF_CLASS = new HashSet<>();
  private static final Map<DropIn, TestReport> REPORTS = new LinkedHashMap<>();
  /** By the name of each test that has not ended, since JUnit may run several. */
  private static final Map<String, List<TestReport>> MARKED = new HashMap<>();
  /** Null between tests. */
  private static String testName;

  private DropInReports() {}

  static synchronized void add(DropIn dropIn) {
    RUNNING.add(dropIn);
    OF_CLASS.add(dropIn);
    if (testName != null) watch(dropIn);
  }

  /** A drop-in of a single test ends before the runner reveals whether the test has failed. */
  static synchronized void remove(DropIn dropIn) {
    RUNNING.remove(dropIn);
    if (REPORTS.containsKey(dropIn)) REPORTS.get(dropIn).fetch();
  }

  static synchronized List<KafkaCluster> clusters() {
    return RUNNING.stream().map(dropIn -> dropIn.cluster).toList();
  }

  static synchronized void markUsed(Predicate<KafkaCluster> isUsed) {
    RUNNING.stream().filter(dropIn -> isUsed.test(dropIn.cluster)).forEach(OF_CLASS::add);
  }

  static synchronized void beginTest(String name) {
    testName = name;
    RUNNING.forEach(DropInReports::watch);
  }

  static synchronized void endTest(boolean hasFailed) {
    if (REPORTS.keySet().stream().anyMatch(OF_CLASS::contains)) REPORTS.keySet().retainAll(OF_CLASS);
    if (hasFailed) printReports();
    REPORTS.clear();
    testName = null;
  }

  static synchronized void markEnd(String name) {
    MARKED.getOrDefault(name, List.of()).forEach(report -> report.mark(true));
    MARKED.remove(name);
  }

  static synchronized void endClass() {
    OF_CLASS.clear();
  }

  /** Leaves out the clusters that the test has not used. If it has used none, the last to start is reported on. */
  private static void printReports() {
    List<TestReport> used = REPORTS.values().stream().filter(TestReport::showsUse).toList();
    if (used.isEmpty()) REPORTS.values().stream().reduce((earlier, later) -> later).ifPresent(TestReport::print);
    used.forEach(TestReport::print);
  }

  private static void watch(DropIn dropIn) {
    var report = new TestReport(dropIn.cluster, "", testName);
    try {
      report.beginUnchanged();
      REPORTS.put(dropIn, report);
      report.mark(false);
      MARKED.computeIfAbsent(testName, first -> new ArrayList<>()).add(report);
    } catch (ConclaveException error) {
      REPORTS.remove(dropIn); // A test has closed the cluster itself.
    }
  }
}
