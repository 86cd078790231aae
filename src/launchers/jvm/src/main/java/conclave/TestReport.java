package conclave;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What the brokers saw during one test, and its trace if that is kept. */
final class TestReport {
  private final KafkaCluster cluster;
  /** Empty if no trace is kept. */
  private final String traces;
  private final String testName;
  private List<String> lines;
  private Object trace;
  private boolean isUnused;

  /** The variable CONCLAVE_TRACES counts if traces is empty. */
  TestReport(KafkaCluster cluster, String traces, String testName) {
    this.cluster = cluster;
    this.traces = traces.isEmpty() ? System.getenv().getOrDefault("CONCLAVE_TRACES", "") : traces;
    this.testName = testName;
  }

  /** Tells the cluster that the test begins, and returns its notes. */
  List<?> begin(Map<String, ?> members) {
    var all = new HashMap<String, Object>(members);
    if (!traces.isEmpty()) all.put("keepsTrace", true);
    return Json.pick(List.class, cluster.call("POST /v1/tests", all), "notes");
  }

  void beginUnchanged() {
    begin(Map.of("betweenTests", "keep"));
  }

  /** Tells conclave run or drill that the test begins, or has ended. */
  void mark(boolean hasEnded) {
    if (!cluster.isGiven()) return;
    boolean wasInterrupted = Thread.interrupted();
    try {
      cluster.call("POST /v1/tests/marks", Map.of("name", testName, "hasEnded", hasEnded));
    } catch (ConclaveException error) {
      // The test's own calls report a cluster that is broken.
    } finally {
      if (wasInterrupted) Thread.currentThread().interrupt();
    }
  }

  /** Only the first call asks the cluster. It never throws, since that would hide the error of the test. */
  synchronized void fetch() {
    if (lines != null) return;
    lines = new ArrayList<>();
    boolean wasInterrupted = Thread.interrupted();
    try {
      Object report = cluster.call("GET /v1/tests/report", Map.of());
      lines.addAll(Json.loadAll(String.class, Json.pick(List.class, report, "lines")));
      isUnused = Boolean.TRUE.equals(((Map<?, ?>) report).get("isUnused"));
      if (!traces.isEmpty()) trace = cluster.call("GET /v1/tests/trace", Map.of("name", testName));
    } catch (RuntimeException error) {
      lines.add("conclave: the report on this test is incomplete: " + error.getMessage());
    } finally {
      if (wasInterrupted) Thread.currentThread().interrupt();
    }
  }

  /** False only if the cluster says that it has seen nothing of the test. */
  synchronized boolean showsUse() {
    fetch();
    return !isUnused;
  }

  synchronized void print() {
    fetch();
    if (trace != null) lines.add("  Trace    " + writeTrace());
    System.err.println(String.join(System.lineSeparator(), lines));
  }

  /** Returns the path, or why there is none. */
  private String writeTrace() {
    try {
      Path file = Files.createDirectories(Path.of(traces)).resolve(Json.pick(String.class, trace, "file"));
      return Files.writeString(file, Json.pick(String.class, trace, "html")).toAbsolutePath().toString();
    } catch (IOException | RuntimeException error) {
      return "could not be written: " + error;
    }
  }
}
