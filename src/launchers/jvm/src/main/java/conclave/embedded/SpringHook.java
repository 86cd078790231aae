package conclave.embedded;

import java.util.List;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;

/** Installs the brokers under runners without the JUnit Platform, such as JUnit 4 and TestNG. */
final class SpringHook implements ContextCustomizerFactory {
  @Override
  public ContextCustomizer createContextCustomizer(Class<?> test, List<ContextConfigurationAttributes> attributes) {
    BrokerClasses.install();
    return null;
  }
}
