package conclave;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/** Classes with the same options use one cluster in turn. A context of Spring has its own, since its listeners stay. */
final class ConclaveExtension implements BeforeEachCallback, ParameterResolver {
  private static final String SPRING = "org.springframework.test.context.junit.jupiter.SpringExtension";
  private static final Map<ConclaveTest, KafkaCluster> SHARED = new HashMap<>();

  @Override
  public void beforeEach(ExtensionContext context) {
    KafkaCluster cluster = clusterOf(context);
    if (annotationOf(context).reset() && !cluster.isFreshInSpring) cluster.reset();
    cluster.isFreshInSpring = false;
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    // Spring resolves one with Autowired.
    return parameter.getParameter().getType() == KafkaCluster.class
        && parameter.getParameter().getAnnotations().length == 0;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return clusterOf(context);
  }

  /** A nested class has that of the class around it. */
  private static ConclaveTest annotationOf(ExtensionContext context) {
    return AnnotationSupport.findAnnotation(context.getTestClass(), ConclaveTest.class)
        .orElseGet(() -> annotationOf(context.getParent().orElseThrow()));
  }

  private static boolean usesSpring(ExtensionContext context) {
    return AnnotationSupport.findRepeatableAnnotations(context.getTestClass(), ExtendWith.class).stream()
            .flatMap(extendWith -> Stream.of(extendWith.value()))
            .anyMatch(extension -> extension.getName().equals(SPRING))
        || context.getParent().map(ConclaveExtension::usesSpring).orElse(false);
  }

  private static KafkaCluster clusterOf(ExtensionContext context) {
    return usesSpring(context) ? SpringSupport.clusterOf(context) : shared(annotationOf(context));
  }

  private static synchronized KafkaCluster shared(ConclaveTest test) {
    if (!SHARED.containsKey(test) || !SHARED.get(test).isRunning()) SHARED.put(test, start(test, text -> text));
    return SHARED.get(test);
  }

  /** First returns a cluster of conclave run or drill that an earlier class has borrowed. */
  static synchronized KafkaCluster start(ConclaveTest test, UnaryOperator<String> resolve) {
    SHARED.values().stream().filter(KafkaCluster::isGiven).forEach(KafkaCluster::close);
    var words = new ArrayList<>(List.of("--prefer=num.partitions=2"));
    if (test.partitions() != 0) words.add("--set=num.partitions=" + test.partitions());
    if (test.brokers() != 0) words.add("--brokers=" + test.brokers());
    if (!test.strict()) words.add("--no-strict");
    if (test.schemaRegistry()) words.add("--schema-registry");
    if (!test.schemas().isEmpty()) words.add("--schemas=" + resolve.apply(test.schemas()));
    for (String topic : test.topics()) words.add("--topic=" + resolve.apply(topic));
    Stream.of(test.brokerProperties()).map(resolve).filter(line -> !line.isBlank())
        .forEach(line -> words.add("--set=" + line));
    words.addAll(List.of(test.arguments()));
    return KafkaCluster.start(options -> options.arguments(words.toArray(String[]::new)));
  }
}
