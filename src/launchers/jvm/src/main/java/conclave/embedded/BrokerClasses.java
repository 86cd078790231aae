package conclave.embedded;

import conclave.EmbeddedBroker;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.net.URL;
import java.util.Collections;
import java.util.List;

/** Makes the JVM use our two broker classes, also if Spring's come first on the class path. */
final class BrokerClasses {
  private static final String PACKAGE = "org.springframework.kafka.test.";
  private static final String ORDER = "Put conclave-embedded-kafka before spring-kafka-test in your dependencies.";
  private static final ClassLoader LOADER = BrokerClasses.class.getClassLoader();
  private static boolean isDone;

  private BrokerClasses() {}

  static synchronized void install() {
    if (isDone || LOADER.getResource(fileOf(PACKAGE + "EmbeddedKafkaBroker")) == null) return;
    try {
      Class<?> neighbour = Class.forName(PACKAGE + "EmbeddedKafkaBroker", false, LOADER);
      if (!neighbour.isInterface()) {
        throw new IllegalStateException("conclave-embedded-kafka needs spring-kafka-test 3.1 or later. Upgrade it.");
      }
      define(PACKAGE + "EmbeddedKafkaKraftBroker", neighbour);
      define(PACKAGE + "EmbeddedKafkaZKBroker", neighbour);
      isDone = true;
    } catch (IOException | ReflectiveOperationException | LinkageError | SecurityException error) {
      throw new IllegalStateException("Conclave cannot replace Spring's embedded broker. " + ORDER, error);
    }
  }

  /** A class loader looks at the class path only for a class that is not defined yet. */
  private static void define(String name, Class<?> neighbour) throws IOException, ReflectiveOperationException {
    List<URL> found = Collections.list(LOADER.getResources(fileOf(name)));
    String self = fileOf(BrokerClasses.class.getName());
    String own = LOADER.getResource(self).toString().replace(self, fileOf(name));
    for (URL later : found.subList(1, found.size())) {
      if (!later.toString().equals(own)) continue;
      try (var bytes = later.openStream()) {
        MethodHandles.privateLookupIn(neighbour, MethodHandles.lookup()).defineClass(bytes.readAllBytes());
      }
    }
    if (!EmbeddedBroker.class.isAssignableFrom(Class.forName(name, false, LOADER))) throw new LinkageError(name);
  }

  private static String fileOf(String className) { return className.replace('.', '/') + ".class"; }
}
