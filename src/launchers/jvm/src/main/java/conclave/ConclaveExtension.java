package conclave;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.TestWatcher;
import org.opentest4j.TestAbortedException;

/**
 * Reports the set-up and the tests of a class to its {@link ClassScope}. Nothing starts before the class needs it,
 * since a BeforeAll method or another extension may still prepare what the cluster or the Spring context reads.
 */
final class ConclaveExtension implements BeforeAllCallback, BeforeEachCallback, AfterTestExecutionCallback,
    AfterEachCallback, ExecutionCondition, InvocationInterceptor, ParameterResolver, TestWatcher {
  private static final ExtensionContext.Namespace NAMESPACE = ExtensionContext.Namespace.create(TestReport.class);
  private static final String MARKED = "marked";
  private static final String BROKER = "org.springframework.kafka.test.EmbeddedKafkaBroker";
  private static final String QUARKUS_WARNING = "conclave: WARNING: @ConclaveTest does not set kafka.bootstrap.servers "
      + "for Quarkus, so the application can reach another Kafka. Use @QuarkusTestResource(QuarkusCluster.class).";

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    if (type != KafkaCluster.class && !type.getName().equals(BROKER)) return false;
    // Spring resolves one with Autowired.
    if (parameter.getParameter().getAnnotations().length > 0) return false;
    var scope = ClassScope.of(context);
    if (parameter.getDeclaringExecutable() instanceof Constructor<?> constructor && scope.usesSpring()
        && SpringSupport.autowires(constructor, context)) return false;
    return type == KafkaCluster.class || !scope.hasAnnotation("org.springframework.kafka.test.context.EmbeddedKafka");
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    var scope = ClassScope.of(context);
    if (parameter.getDeclaringExecutable() instanceof Constructor && scope.lifecycle() == Lifecycle.PER_CLASS) {
      scope.beginSetUp();
    }
    KafkaCluster cluster = scope.cluster();
    return parameter.getParameter().getType() == KafkaCluster.class ? cluster : AnnotatedBroker.of(cluster);
  }

  /** The fields of a test may read the system properties. */
  @Override
  public <T> T interceptTestClassConstructor(
      Invocation<T> invocation, ReflectiveInvocationContext<Constructor<T>> constructor, ExtensionContext context)
      throws Throwable {
    var scope = ClassScope.of(context);
    if (scope.lifecycle() == Lifecycle.PER_METHOD && !scope.usesSpring()) {
      scope.cluster();
      if (!scope.followsOuterConstructor()) scope.prepareTest();
    } else if (scope.namesSystemProperty()) {
      scope.beginSetUp();
    }
    try {
      return invocation.proceed();
    } catch (Throwable error) {
      scope.endTest();
      throw error;
    }
  }

  @Override
  public void testDisabled(ExtensionContext context, Optional<String> reason) {
    ClassScope.of(context).endTest();
  }

  /** Without a constructor for each test, only this comes before the callbacks of extensions that precede ours. */
  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    var scope = ClassScope.of(context);
    if (context.getTestMethod().isPresent() && scope.lifecycle() == Lifecycle.PER_CLASS) scope.prepareTest();
    return ConditionEvaluationResult.enabled(null);
  }

  /** With one instance for the class, its constructor has run by now, and counts as set-up. */
  @Override
  public void beforeAll(ExtensionContext context) {
    OtherRunners.noteJupiter(context.getRequiredTestClass());
    var scope = ClassScope.of(context);
    if (scope.hasAnnotation("io.quarkus.test.junit.QuarkusTest")) System.err.println(QUARKUS_WARNING);
    scope.keepSetUp();
  }

  @Override
  public void interceptBeforeAllMethod(
      Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
      throws Throwable {
    var scope = ClassScope.of(context);
    if (canReachCluster(method, scope)) scope.beginSetUp();
    invocation.proceed();
    scope.keepSetUp();
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    String name = context.getRequiredTestClass().getName() + "." + context.getRequiredTestMethod().getName();
    // The repetitions of a method differ only in their display names.
    if (!context.getDisplayName().endsWith(")")) name += " " + context.getDisplayName();
    TestReport report = ClassScope.of(context).beginTest(name);
    context.getStore(NAMESPACE).put(TestReport.class, report);
    context.getStore(NAMESPACE).put(MARKED, report);
  }

  /** This comes before the AfterEach methods, which may close the clients. */
  @Override
  public void afterTestExecution(ExtensionContext context) {
    reportFailure(context);
  }

  /** A BeforeEach or an AfterEach method may have failed. */
  @Override
  public void afterEach(ExtensionContext context) {
    reportFailure(context);
    TestReport marked = context.getStore(NAMESPACE).remove(MARKED, TestReport.class);
    if (marked != null) marked.mark(true);
    ClassScope.of(context).endTest();
  }

  private static void reportFailure(ExtensionContext context) {
    if (context.getExecutionException().filter(error -> !(error instanceof TestAbortedException)).isEmpty()) return;
    TestReport report = context.getStore(NAMESPACE).remove(TestReport.class, TestReport.class);
    if (report == null) return;
    report.print();
    DropInReports.endTest(false); // A drop-in of an earlier class may still run, but one report is enough.
  }

  private static boolean canReachCluster(ReflectiveInvocationContext<Method> method, ClassScope scope) {
    if (scope.hasCluster() || scope.namesSystemProperty()) return true;
    if (!scope.usesSpring()) return false;
    Parameter[] parameters = method.getExecutable().getParameters();
    return method.getTarget().isPresent() || Stream.of(parameters).anyMatch(SpringSupport::supplies);
  }
}
