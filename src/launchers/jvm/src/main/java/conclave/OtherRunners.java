package conclave;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Warns of annotated classes that run without JUnit Jupiter, the only runner that calls our extension. */
final class OtherRunners {
  private static final String WARNING = "conclave: WARNING: @ConclaveTest cannot isolate the tests of %s, because "
      + "their runner is not JUnit Jupiter. Call reset() or clear() on the cluster before each test, and set "
      + "reset = false in the annotation. Without Spring, replace the annotation with KafkaCluster.start(). "
      + "See \"Other runners\" in the guide to launchers.%n";
  /** The names of the classes that JUnit Jupiter runs, or that have had their warning. */
  private static final Set<String> SETTLED = ConcurrentHashMap.newKeySet();

  private OtherRunners() {}

  static void noteJupiter(Class<?> test) { SETTLED.add(test.getName()); }

  /** The annotation is null if the class has none. */
  static void check(Class<?> test, ConclaveTest annotation) {
    if (annotation != null && annotation.reset() && SETTLED.add(test.getName())) {
      System.err.printf(WARNING, test.getName());
    }
  }
}
