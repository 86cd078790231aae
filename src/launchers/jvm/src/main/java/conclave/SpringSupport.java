package conclave;

import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/** Starts the cluster of a Spring context before its beans. Only a test that uses Spring loads this class. */
final class SpringSupport implements ContextCustomizerFactory {
  private static final String SERVERS = "spring.kafka.bootstrap-servers";

  @Override
  public ContextCustomizer createContextCustomizer(Class<?> test, List<ContextConfigurationAttributes> attributes) {
    ConclaveTest annotation = TestContextAnnotationUtils.findMergedAnnotation(test, ConclaveTest.class);
    return annotation == null ? null : new Customizer(annotation);
  }

  static KafkaCluster clusterOf(ExtensionContext context) {
    return SpringExtension.getApplicationContext(context).getBean(KafkaCluster.class);
  }

  /** Spring shares a context between the classes whose customizers are equal. */
  private record Customizer(ConclaveTest test) implements ContextCustomizer {
    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      var environment = context.getEnvironment();
      var cluster = ConclaveExtension.start(test, environment::resolvePlaceholders);
      var beans = (DefaultSingletonBeanRegistry) context.getBeanFactory();
      beans.registerSingleton("conclaveKafkaCluster", cluster);
      beans.registerDisposableBean("conclaveKafkaCluster", cluster::close);
      var properties = new HashMap<String, Object>(cluster.variables());
      for (String name : List.of(SERVERS, "spring.embedded.kafka.brokers", test.bootstrapServersProperty())) {
        properties.put(name, cluster.bootstrapServers());
      }
      properties.computeIfAbsent("spring.kafka.properties.schema.registry.url", name -> cluster.schemaRegistryUrl());
      environment.getPropertySources().addFirst(new MapPropertySource("conclave", properties));
      // The topics that the application creates at its start must be there in every test.
      context.addApplicationListener(event -> {
        if (event instanceof ContextRefreshedEvent refreshed && refreshed.getSource() == context) cluster.setBaseline();
      });
      cluster.isFreshInSpring = true;
    }
  }
}
