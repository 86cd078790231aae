package conclave;

import java.lang.annotation.Annotation;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/** The use of a cluster by one test class. JUnit closes it after the class, which ends what the class has set up. */
@SuppressWarnings("deprecation") // JUnit before 5.13 closes only a CloseableResource.
final class ClassScope implements AutoCloseable, ExtensionContext.Store.CloseableResource {
  private static final String SPRING = "org.springframework.test.context.junit.jupiter.SpringExtension";
  private static final String CONCURRENT_WARNING = "conclave: WARNING: %s runs concurrently, so it has a cluster "
      + "without the set-up of the class around it. Remove @Execution(CONCURRENT), or give it its own @BeforeAll.%n";
  private static final ExtensionContext.Namespace NAMESPACE = ExtensionContext.Namespace.create(ClassScope.class);

  /** The thread that runs the class. A concurrent test, or a method with a timeout, may have another. */
  final Thread thread = Thread.currentThread();
  private final ExtensionContext context;
  private volatile TestCluster held;
  private volatile boolean hasSetUp;

  private ClassScope(ExtensionContext context) {
    this.context = context;
  }

  /** Takes the context of a class, or of one of its tests. */
  static ClassScope of(ExtensionContext context) {
    if (context.getTestMethod().isPresent()) return of(context.getParent().orElseThrow());
    return context.getStore(NAMESPACE)
        .getOrComputeIfAbsent(context.getUniqueId(), id -> new ClassScope(context), ClassScope.class);
  }

  Lifecycle lifecycle() { return context.getTestInstanceLifecycle().orElse(Lifecycle.PER_METHOD); }

  /** Whether this class, or one around it, has asked for its cluster. */
  boolean hasCluster() { return held != null || outer().map(ClassScope::hasCluster).orElse(false); }

  boolean usesSpring() {
    return AnnotationSupport.findRepeatableAnnotations(context.getTestClass(), ExtendWith.class).stream()
            .flatMap(extendWith -> Stream.of(extendWith.value()))
            .anyMatch(extension -> extension.getName().equals(SPRING))
        || outer().map(ClassScope::usesSpring).orElse(false);
  }

  KafkaCluster cluster() { return hold().cluster; }

  synchronized void beginSetUp() {
    TestCluster cluster = hold();
    if (!hasSetUp) cluster.beginSetUp();
    hasSetUp = true;
  }

  synchronized void keepSetUp() {
    if (hasSetUp) held.keepSetUp();
  }

  /** It starts no cluster, and does nothing under Spring, which may still replace the context. */
  void prepareTest() {
    if (hasCluster() && !usesSpring()) hold().prepareTest();
  }

  /** Whether JUnit constructs a class around this one for each test, and so has prepared the cluster. */
  boolean followsOuterConstructor() {
    return outer().filter(scope -> scope.lifecycle() == Lifecycle.PER_METHOD && scope.held == held).isPresent();
  }

  TestReport beginTest(String name) { return hold().beginTest(name); }

  /** The constructor of a class around this one may have prepared another cluster. */
  void endTest() {
    TestCluster cluster = held;
    if (cluster != null) cluster.endTest();
    outer().ifPresent(ClassScope::endTest);
  }

  /** Code may read such a system property at any time, and we cannot tell when. */
  boolean namesSystemProperty() {
    return !usesSpring() && !annotation().bootstrapServersProperty().equals(SystemProperties.SERVERS);
  }

  /** Also on an annotation of the class, or around it. By name, since its library may be absent. */
  boolean hasAnnotation(String name) {
    Class<?> test = context.getRequiredTestClass();
    try {
      var type = Class.forName(name, false, test.getClassLoader()).asSubclass(Annotation.class);
      return AnnotationSupport.isAnnotated(test, type) || outer().map(scope -> scope.hasAnnotation(name)).orElse(false);
    } catch (ClassNotFoundException absent) {
      return false;
    }
  }

  @Override
  public synchronized void close() {
    if (held == null) return;
    try {
      held.leave(this, hasSetUp);
    } finally {
      SystemProperties.restore(this);
      Clusters.release(held, this);
      held = null;
      hasSetUp = false;
    }
  }

  /** The cluster can change within a class: a test may close it, and DirtiesContext replaces it. */
  private synchronized TestCluster hold() {
    if (held != null && held.cluster.isRunning()) return held;
    close();
    held = usesSpring() ? Clusters.take(SpringSupport.clusterOf(context), this) : Clusters.take(annotation(), this);
    if (!held.belongsToSpring()) SystemProperties.set(this, SystemProperties.of(held.test, held.cluster));
    held.enter(this);
    if (!held.belongsToSpring() && outer().filter(scope -> scope.hasSetUpBeside(held)).isPresent()) {
      System.err.printf(CONCURRENT_WARNING, context.getRequiredTestClass().getName());
    }
    return held;
  }

  /** Whether this class, or one around it, has a set-up on another cluster with the same annotation. */
  private boolean hasSetUpBeside(TestCluster other) {
    TestCluster own = held;
    return hasSetUp && own != null && own != other && own.test.equals(other.test)
        || outer().filter(scope -> scope.hasSetUpBeside(other)).isPresent();
  }

  /** A nested class inherits it from the enclosing class. */
  private ConclaveTest annotation() {
    return AnnotationSupport.findAnnotation(context.getTestClass(), ConclaveTest.class)
        .orElseGet(() -> outer().orElseThrow().annotation());
  }

  private Optional<ClassScope> outer() {
    return context.getParent().filter(parent -> parent.getTestClass().isPresent()).map(ClassScope::of);
  }
}
