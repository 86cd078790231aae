package standin;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Lists and runs test classes as its parent demands, and reports the result of each test. */
public final class Runner implements TestExecutionListener {
  private final Map<String, Integer> runsOfMethods = new HashMap<>();
  private long startedAt = System.nanoTime();

  public static void main(String[] words) throws Exception {
    System.setOut(System.err);
    List<String> classes = new ArrayList<>();
    for (String jar : words) classes.addAll(TestClasses.in(jar));
    if (!classes.isEmpty()) Pipe.ask(Map.of("kind", "classes", "names", classes));
    for (;;) run(Pipe.ask(Map.of("kind", "next")));
  }

  private static void run(JsonNode job) throws ClassNotFoundException {
    Class<?> type = Class.forName(job.get("name").asText(), false, Runner.class.getClassLoader());
    boolean hasClusterTests = Arrays.stream(type.getMethods()).anyMatch(Runner::isClusterTest);
    Pattern wanted = Pattern.compile(job.get("methods").asText());
    // A class may have unit tests beside those with a cluster. They would pass whatever the cluster does.
    PostDiscoveryFilter filter = (TestDescriptor test) -> FilterResult.includedIf(
        !(test.getSource().orElse(null) instanceof MethodSource source)
            || wanted.matcher(source.getMethodName()).matches()
                && (!hasClusterTests || isClusterTest(source.getJavaMethod())));
    var request = LauncherDiscoveryRequestBuilder.request().selectors(DiscoverySelectors.selectClass(type));
    LauncherFactory.create().execute(request.filters(filter).build(), new Runner());
  }

  private static boolean isClusterTest(Method method) {
    return Arrays.stream(method.getAnnotations())
        .anyMatch(annotation -> annotation.annotationType().getSimpleName().startsWith("Cluster"));
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    startedAt = System.nanoTime();
    System.err.println("=== " + methodOf(test) + " " + test.getDisplayName());
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    var status = result.getStatus();
    if (status == TestExecutionResult.Status.ABORTED || !test.isTest() && result.getThrowable().isEmpty()) return;
    result.getThrowable().ifPresent(Throwable::printStackTrace);
    Pipe.ask(Map.of(
        "kind", "result",
        "method", methodOf(test),
        "run", runsOfMethods.merge(methodOf(test), 1, Integer::sum),
        "ms", (System.nanoTime() - startedAt) / 1_000_000,
        "failure", result.getThrowable().map(Runner::describe).orElse("")));
  }

  /** A failure outside of any method is one of the class's set-up or tear-down. */
  private static String methodOf(TestIdentifier test) {
    return test.getSource().orElse(null) instanceof MethodSource source ? source.getMethodName() : "class";
  }

  private static String describe(Throwable failure) {
    String place = Arrays.stream(failure.getStackTrace())
        .filter(frame -> frame.getClassName().endsWith("Test"))
        .findFirst().map(frame -> " at " + frame.getFileName() + ":" + frame.getLineNumber()).orElse("");
    return failure + place + (failure.getCause() == null ? "" : ", caused by " + describe(failure.getCause()));
  }
}
