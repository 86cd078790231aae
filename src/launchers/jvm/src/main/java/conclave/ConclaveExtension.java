package conclave;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * Reports the set-up and the tests of a class to its {@link ClassScope}. Nothing starts before the class needs it,
 * since a BeforeAll method or another extension may still prepare what the cluster or the Spring context reads.
 */
final class ConclaveExtension
    implements BeforeAllCallback, BeforeEachCallback, InvocationInterceptor, ParameterResolver {
  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    // Spring resolves one with Autowired.
    return parameter.getParameter().getType() == KafkaCluster.class
        && parameter.getParameter().getAnnotations().length == 0;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    var scope = ClassScope.of(context);
    if (parameter.getDeclaringExecutable() instanceof Constructor && scope.lifecycle() == Lifecycle.PER_CLASS) {
      scope.beginSetUp();
    }
    return scope.cluster();
  }

  /** With one instance for the class, its constructor has run by now, and counts as set-up. */
  @Override
  public void beforeAll(ExtensionContext context) {
    ClassScope.of(context).keepSetUp();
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
    ClassScope.of(context).beginTest();
  }

  private static boolean canReachCluster(ReflectiveInvocationContext<Method> method, ClassScope scope) {
    if (scope.hasCluster()) return true;
    if (!scope.usesSpring()) return false;
    Parameter[] parameters = method.getExecutable().getParameters();
    return method.getTarget().isPresent() || Stream.of(parameters).anyMatch(SpringSupport::supplies);
  }
}
