package conclave;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/** Finds out which clusters the remaining classes need. It is public only because JUnit loads it as a service. */
public final class PlanListener implements TestExecutionListener {
  private final Map<TestIdentifier, ConclaveTest> unfinished = new ConcurrentHashMap<>();
  private TestPlan plan;

  @Override
  public void testPlanExecutionStarted(TestPlan started) {
    plan = started;
    Clusters.expect(null);
    // Some runners, such as Surefire with several forks, reveal one class at a time.
    if (plan.getRoots().stream().mapToInt(engine -> plan.getChildren(engine).size()).sum() < 2) return;
    plan.getRoots().stream()
        .filter(engine -> engine.getUniqueId().matches("\\[engine:junit-(jupiter|platform-suite)]"))
        .flatMap(engine -> plan.getDescendants(engine).stream())
        .forEach(this::expect);
    if (!unfinished.isEmpty()) Clusters.expect(Set.copyOf(unfinished.values()));
  }

  /** Kotest, Spock and JUnit 4 run on the JUnit Platform too, but without the extensions of Jupiter. */
  @Override
  public void executionStarted(TestIdentifier started) {
    if (started.getUniqueId().contains("[engine:junit-jupiter]")) return;
    if (started.getSource().orElse(null) instanceof ClassSource source) {
      ReflectionSupport.tryToLoadClass(source.getClassName()).ifSuccess(
          test -> OtherRunners.check(test, AnnotationSupport.findAnnotation(test, ConclaveTest.class).orElse(null)));
    }
  }

  @Override
  public void executionSkipped(TestIdentifier skipped, String reason) {
    finish(skipped);
  }

  @Override
  public void executionFinished(TestIdentifier finished, TestExecutionResult result) {
    finish(finished);
  }

  @Override
  public void testPlanExecutionFinished(TestPlan finished) {
    unfinished.clear();
    Clusters.expect(null);
  }

  private void expect(TestIdentifier planned) {
    if (planned.getSource().orElse(null) instanceof ClassSource source) {
      AnnotationSupport.findAnnotation(source.getJavaClass(), ConclaveTest.class)
          .ifPresent(annotation -> unfinished.put(planned, annotation));
    }
  }

  private synchronized void finish(TestIdentifier finished) {
    if (unfinished.remove(finished) == null) return;
    plan.getDescendants(finished).forEach(unfinished::remove);
    Clusters.expect(Set.copyOf(unfinished.values()));
    Clusters.endUnwanted();
  }
}
