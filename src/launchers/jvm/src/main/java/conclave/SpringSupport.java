package conclave;

import static org.springframework.test.annotation.DirtiesContext.HierarchyMode.CURRENT_LEVEL;

import java.lang.reflect.Constructor;
import java.lang.reflect.Parameter;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.beans.factory.annotation.ParameterResolutionDelegate;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.SpringProperties;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestConstructor;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.cache.DefaultCacheAwareContextLoaderDelegate;
import org.springframework.test.context.junit.jupiter.SpringExtension;
import org.springframework.util.ClassUtils;

/** Starts the cluster of a Spring context before its beans. Only a test that uses Spring loads this class. */
final class SpringSupport implements ContextCustomizerFactory {
  static final String CLUSTER = "conclaveKafkaCluster";
  private static final String BROKER = "org.springframework.kafka.test.EmbeddedKafkaBroker";
  private static final String TEST_CLUSTER = "conclaveTestCluster";
  private static final List<String> INJECTING = List.of(
      "org.springframework.beans.factory.annotation.Autowired", "jakarta.inject.Inject", "javax.inject.Inject");

  @Override
  public ContextCustomizer createContextCustomizer(Class<?> test, List<ContextConfigurationAttributes> attributes) {
    ConclaveTest annotation = TestContextAnnotationUtils.findMergedAnnotation(test, ConclaveTest.class);
    return annotation == null ? null : new Customizer(annotation);
  }

  static TestCluster clusterOf(ExtensionContext context) {
    return SpringExtension.getApplicationContext(context).getBean(TEST_CLUSTER, TestCluster.class);
  }

  /** Whether Spring supplies all parameters of this constructor, whatever their annotations. */
  static boolean autowires(Constructor<?> constructor, ExtensionContext context) {
    if (INJECTING.stream().anyMatch(MergedAnnotations.from(constructor)::isPresent)) return true;
    Class<?> test = context.getRequiredTestClass();
    var declared = TestContextAnnotationUtils.findMergedAnnotation(test, TestConstructor.class);
    if (declared != null) return declared.autowireMode() == TestConstructor.AutowireMode.ALL;
    String property = TestConstructor.TEST_CONSTRUCTOR_AUTOWIRE_MODE_PROPERTY_NAME;
    String mode = SpringProperties.getProperty(property);
    if (mode == null) mode = context.getConfigurationParameter(property).orElse("");
    return mode.strip().equalsIgnoreCase("all");
  }

  /** Whether Spring supplies this parameter, for which it loads the context. */
  static boolean supplies(Parameter parameter) {
    int index = List.of(parameter.getDeclaringExecutable().getParameters()).indexOf(parameter);
    return ApplicationContext.class.isAssignableFrom(parameter.getType())
        || ParameterResolutionDelegate.isAutowirable(parameter, index);
  }

  /** Before Spring for Kafka 3.1, the broker was a class. */
  private static boolean offersBroker() {
    ClassLoader loader = SpringSupport.class.getClassLoader();
    return ClassUtils.isPresent(BROKER, loader) && ClassUtils.resolveClassName(BROKER, loader).isInterface()
        && ClassUtils.isPresent("org.apache.kafka.clients.admin.AdminClient", loader);
  }

  /** Spring shares a context between the classes whose customizers are equal. */
  private record Customizer(ConclaveTest test) implements ContextCustomizer {
    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      var environment = context.getEnvironment();
      var cluster = Clusters.start(test, environment::resolvePlaceholders);
      var beans = (DefaultSingletonBeanRegistry) context.getBeanFactory();
      beans.registerSingleton(CLUSTER, cluster);
      beans.registerDisposableBean(CLUSTER, cluster::close);
      if (offersBroker()) context.addBeanFactoryPostProcessor(factory -> AnnotatedBroker.offer(factory, cluster));
      var properties = new HashMap<String, Object>(cluster.variables());
      properties.putAll(SpringAddresses.leadingTo(cluster.bootstrapServers(), environment));
      properties.putAll(SystemProperties.of(test, cluster));
      properties.computeIfAbsent("spring.kafka.properties.schema.registry.url", name -> cluster.schemaRegistryUrl());
      environment.getPropertySources().addFirst(new MapPropertySource("conclave", properties));
      // This serves runners other than JUnit 5. Under that one, a later baseline covers the rest of the start.
      context.addApplicationListener(event -> {
        if (event instanceof ContextRefreshedEvent refreshed && refreshed.getSource() == context) cluster.setBaseline();
      });
      // A context that stayed in Spring's cache without its cluster would fail the next class that gets it.
      Runnable evict = () -> new DefaultCacheAwareContextLoaderDelegate().closeContext(configuration, CURRENT_LEVEL);
      beans.registerSingleton(TEST_CLUSTER, new TestCluster(test, cluster, new SpringClients(beans, cluster), evict));
    }
  }
}
